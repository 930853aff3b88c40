// The groups of a sharded service, its configurations, and which group answers for each shard.
{
    const { Kind, TESTER, AXIS } = raftlab;

    /** Heights of the row with the configurations, and of the row of a shard. */
    const HEAD = 15;
    const ROW = 9;

    class Shards {
        constructor(trace) {
            /** The group of each server. Those that store the configurations have 0. */
            this.gids = [];
            /** The servers of each group. */
            this.groups = [];
            /** Whether S0 is a single server without Raft. */
            this.hasSingleServer = false;
            /** For each shard, the periods `{ gid, from, to }` from the first to the last answer of one group. */
            this.periods = [];
            for (let event = 0; event < trace.count; event++) {
                if (trace.lanes[event] !== TESTER) continue;
                const record = trace.record(event);
                if (record.kind === "NO_RAFT") this.hasSingleServer = true;
                if (record.kind === "GROUP") this.addGroup(record);
            }
            this.changes = trace.operations.filter(({ reconfigures }) => reconfigures);
            this.isSharded = this.gids.length > 0;
            if (!this.isSharded) return;
            const servers = Array.from({ length: trace.servers }, (_, server) => server);
            this.groups = [...Map.groupBy(servers, server => this.gids[server] ?? 0).values()];
            this.readAnswers(trace);
        }

        /** Returns the height of the configurations and of so many shards. */
        height(rows) {
            return this.isSharded ? HEAD + rows * ROW + 4 : 0;
        }

        addGroup({ gid, servers: [first, last], shards }) {
            for (let server = first; server <= last; server++) this.gids[server] = gid;
            this.periods = Array.from({ length: shards }, () => []);
        }

        /** The last reply of a group before an operation returns is the one that the clerk has accepted. */
        readAnswers(trace) {
            const replies = new Map();
            for (let event = 0; event < trace.count; event++) {
                const [call, lane] = [trace.calls[event], trace.lanes[event]];
                if (trace.kinds[event] === Kind.CALLS) replies.delete(lane);
                if (trace.kinds[event] === Kind.RETURNED && this.gids[call.to]) replies.set(lane, call);
                const periods = trace.kinds[event] === Kind.DONE && this.periods[trace.record(event).shard];
                if (!periods || !replies.has(lane)) continue;
                const [gid, time] = [this.gids[replies.get(lane).to], trace.times[event]];
                if (periods.at(-1)?.gid === gid) periods.at(-1).to = time;
                else periods.push({ gid, from: time, to: time });
            }
        }

        hasRaft(server) {
            return !this.hasSingleServer || this.gids[server] > 0;
        }

        /** Returns the colour of a server's group. Those that store the configurations have none. */
        colourOf(server) {
            return this.gids[server] ? colourOf(this.gids[server]) : undefined;
        }

        /** Returns the name of a server's group, or an empty text if the run has only one. */
        nameOf(server) {
            if (!this.isSharded) return "";
            return this.gids[server] ? `group ${this.gids[server]}` : "configurations";
        }
    }

    const colourOf = gid => `hsl(${(gid * 137) % 360} 55% 72%)`;

    /** Draws the visible part of a period, with as much of its text as fits. */
    function bar({ pen, x, left, width }, { from, to, top, height, fill, ink, text }) {
        const [start, end] = [Math.max(left, x(from)), Math.min(width, x(to))];
        if (end < start) return;
        pen.save();
        pen.beginPath();
        pen.rect(start, top, Math.max(2, end - start), height - 1);
        pen.fillStyle = fill;
        pen.fill();
        pen.clip();
        pen.fillStyle = ink;
        if (end - start > 40) pen.fillText(text, start + 3, top + height / 2 + 2.5);
        pen.restore();
    }

    function drawChanges(frame) {
        const {
            page: { shards },
            trace,
            colours,
            pen,
        } = frame;
        pen.font = frame.font(10);
        shards.changes.forEach(({ begin, text }, place) => {
            const to = trace.times[shards.changes[place + 1]?.begin] ?? trace.end;
            const look = { fill: place % 2 ? colours.line : colours.follower, ink: colours.ink };
            const withoutServers = text.replace(/ \(server[^)]*\)/g, "");
            bar(frame, { from: trace.times[begin], to, top: AXIS, height: HEAD, text: withoutServers, ...look });
        });
    }

    raftlab.drawShards = frame => {
        const {
            page: { shards },
            pen,
            colours,
        } = frame;
        if (!shards.isSharded) return;
        drawChanges(frame);
        pen.font = frame.font(8);
        frame.page.folds.shards().forEach((shard, row) => {
            const [periods, top] = [shards.periods[shard], AXIS + HEAD + row * ROW];
            periods.forEach(({ gid, from, to }, place) => {
                const look = { top, height: ROW, fill: colourOf(gid) };
                // Between two answers of different groups, it is unknown who has the shard.
                const next = periods[place + 1]?.from ?? frame.trace.end;
                pen.globalAlpha = 0.4;
                bar(frame, { from: to, to: next, ink: colours.ink, text: `last: group ${gid}`, ...look });
                pen.globalAlpha = 1;
                bar(frame, { from, to, ink: "black", text: `group ${gid}`, ...look });
            });
        });
    };

    raftlab.drawShardNames = frame => {
        const {
            page: { shards },
            pen,
            colours,
        } = frame;
        if (!shards.isSharded) return;
        pen.font = frame.font(8);
        pen.fillStyle = colours.soft;
        pen.fillText("config", 2, AXIS + 10);
        frame.page.folds.shards().forEach((shard, row) => pen.fillText(`shard ${shard}`, 2, AXIS + HEAD + (row + 1) * ROW - 2));
        frame.eachServer((server, row) => {
            pen.fillStyle = shards.colourOf(server) ?? colours.faint;
            pen.fillRect(2, row.top, 6, row.height);
        });
    };

    raftlab.Shards = Shards;
}
