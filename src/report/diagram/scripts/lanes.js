// Draws the time axis, and for each server its role, its periods without power or network, and its marks.
{
    const { Kind, CLIENTS, AXIS, lowerBound } = raftlab;

    const BAND = 14;
    const NOTCH = 3;
    const MARK_GAP = 5;
    const LOG_GAP = 90;
    const TICK = 95;

    /** Returns a step for the time axis: 1, 2 or 5 times a power of ten, and at least `least` microseconds. */
    function niceStep(least) {
        const power = 10 ** Math.floor(Math.log10(least));
        return Math.max(1, [1, 2, 5, 10].map(factor => factor * power).find(step => step >= least));
    }

    /** Returns the multiples of `step` between two instants. */
    function multiples(from, to, step) {
        const first = Math.ceil(Math.max(0, from) / step);
        const length = Math.max(0, Math.floor(to / step) - first + 1);
        return Array.from({ length }, (_, place) => (first + place) * step);
    }

    /** Returns instants for the axis if idle time is shortened. Wide gaps between two of them get finer ones. */
    function unevenTicks(frame, from, to, step) {
        const ticks = [];
        let last = from;
        for (const time of [...multiples(from, to, step), to]) {
            const gap = frame.x(time) - frame.x(last);
            if (gap < TICK && time !== to) continue;
            if (step > 1 && gap >= 2 * TICK) ticks.push(...unevenTicks(frame, last, time, step / 10));
            if (time !== to && frame.x(to) - frame.x(time) >= TICK) ticks.push({ time, step });
            last = time;
        }
        return ticks;
    }

    function evenTicks(frame) {
        const step = niceStep((frame.to - frame.from) / (frame.width - frame.left) * TICK);
        return multiples(frame.from, frame.to, step).map(time => ({ time, step }));
    }

    raftlab.drawAxis = frame => {
        const { pen, colours, height } = frame;
        const step = 10 ** Math.floor(Math.log10(Math.max(10, frame.to - frame.from)));
        const ticks = frame.page.scale.isReal ? evenTicks(frame) : unevenTicks(frame, frame.from, frame.to, step);
        pen.textBaseline = "alphabetic";
        pen.font = frame.font(11);
        for (const { time, step } of ticks) {
            const x = Math.round(frame.x(time));
            const decimals = Math.max(0, Math.ceil(6 - Math.log10(step) - 1e-9));
            pen.fillStyle = colours.line;
            pen.fillRect(x, AXIS - 6, 1, height);
            pen.fillStyle = colours.soft;
            pen.fillText(`${(time / 1e6).toFixed(decimals)} s`, x + 4, AXIS - 10);
        }
    };

    /** Returns a pattern of diagonal lines. */
    function hatching(pen, colour) {
        const tile = new OffscreenCanvas(8, 8);
        const brush = tile.getContext("2d");
        brush.strokeStyle = colour;
        brush.lineWidth = 1.2;
        for (const shift of [-8, 0, 8]) {
            brush.moveTo(shift, 8);
            brush.lineTo(shift + 8, 0);
        }
        brush.stroke();
        return pen.createPattern(tile, "repeat");
    }

    /** Calls `draw` with the visible part of each period. */
    function eachVisible(frame, periods, draw) {
        for (const period of periods) {
            if (period.to <= frame.from || period.from >= frame.to) continue;
            const start = Math.max(frame.left, frame.x(period.from));
            const end = Math.min(frame.width, frame.x(Math.min(period.to, frame.trace.end)));
            if (end >= start) draw(period, start, Math.max(1, end - start));
        }
    }

    /** Draws a band across the row while a server is cut off. */
    raftlab.drawCuts = frame => {
        const { pen, colours } = frame;
        const hatched = hatching(pen, colours.faint);
        frame.eachServer((server, row) => eachVisible(frame, frame.page.histories[server].cuts, (_, start, length) => {
            pen.fillStyle = hatched;
            pen.fillRect(start, row.top + 3, length, row.height - 6);
            if (length > 70) {
                pen.fillStyle = colours.soft;
                pen.font = frame.font(10.5);
                pen.fillText("disconnected", start + 6, Math.min(row.top + 15, row.middle - 10));
            }
        }));
    };

    /** Writes below a server whom it takes for the voters. The line is dashed while it has no vote itself. */
    raftlab.drawMembers = frame => {
        const { pen, colours } = frame;
        pen.font = frame.font(10.5);
        pen.fillStyle = pen.strokeStyle = colours.soft;
        pen.lineWidth = 1;
        frame.eachServer((server, row) => eachVisible(frame, frame.page.histories[server].members, ({ rank, voters }, start, length) => {
            const bottom = row.top + row.height - 3;
            pen.setLineDash(rank === "voter" ? [] : [2, 3]);
            pen.beginPath();
            pen.moveTo(start, bottom - 10);
            pen.lineTo(start, bottom);
            pen.lineTo(start + length, bottom);
            pen.stroke();
            const text = [`${rank} · voters ${voters}`, rank].find(each => pen.measureText(each).width + 8 < length);
            if (text) pen.fillText(text, start + 4, bottom - 3);
        }));
        pen.setLineDash([]);
    };

    const LOOKS = {
        follower: colours => [colours.follower, colours.soft],
        candidate: colours => [colours.vote, colours["on-role"]],
        leader: colours => [colours.append, colours["on-role"]],
    };

    raftlab.drawRoles = frame => frame.eachServer((server, row) => {
        eachVisible(frame, frame.page.histories[server].periods, (period, start, length) => {
            if (LOOKS[period.role]) drawRole(frame, row, period, start, length, frame.page.shards.hasRaft(server));
            else drawGap(frame, row, period.role, start, length);
        });
        fadeAfterCauses(frame, server, row);
    });

    function drawRole(frame, row, { role, term }, start, length, hasRaft) {
        const { pen, colours, font } = frame;
        const [fill, ink] = LOOKS[role](colours);
        pen.fillStyle = fill;
        pen.beginPath();
        pen.roundRect(start, row.middle - BAND / 2, length, BAND, Math.min(3, length / 2));
        pen.fill();
        const short = length > 60 ? `term ${term}` : String(term);
        const text = role !== "follower" && length > 96 ? `${role}, term ${term}` : short;
        pen.font = font(10.5, 600);
        const wide = pen.measureText(text).width;
        const place = raftlab.besideNumbers(frame, row, start + 5, wide);
        if (!hasRaft || term === null || place + wide + 3 > start + length) return;
        pen.fillStyle = ink;
        pen.fillText(text, place, row.middle + 4);
        frame.labels.push({ start: place, top: row.middle - BAND / 2, wide, high: BAND });
    }

    /** Draws the period in which a server does not run as a gap with a thin dashed line. */
    function drawGap({ pen, colours, font }, row, why, start, length) {
        pen.strokeStyle = colours.soft;
        pen.lineWidth = 1;
        pen.setLineDash([2, 4]);
        pen.beginPath();
        pen.moveTo(start, row.middle);
        pen.lineTo(start + length, row.middle);
        pen.stroke();
        pen.setLineDash([]);
        if (length < 60) return;
        pen.font = font(10.5);
        pen.fillStyle = colours.page;
        pen.fillRect(start + 8, row.middle - 7, pen.measureText(why).width + 8, 14);
        pen.fillStyle = colours.soft;
        pen.fillText(why, start + 12, row.middle + 4);
    }

    /**
     * Draws a notch and a label where a server crashes. Tests often restart a server at the same instant, so that the
     * gap alone would have no width.
     */
    raftlab.drawCrashes = frame => {
        const { pen, trace, rows, colours } = frame;
        const free = new Map();
        pen.font = frame.font(10.5, 600);
        for (let event = frame.first; event < frame.last; event++) {
            const row = trace.kinds[event] === Kind.CRASHED && rows.get(trace.lanes[event]);
            const x = row && frame.xOf(event);
            if (!row || x < frame.left) continue;
            pen.fillStyle = colours.page;
            pen.fillRect(x - NOTCH, row.middle - BAND / 2 - 1, 2 * NOTCH, BAND + 2);
            pen.fillStyle = colours.ink;
            for (const side of [x - NOTCH, x + NOTCH - 1]) pen.fillRect(side, row.middle - BAND / 2 - 3, 1.5, BAND + 6);
            if (x < (free.get(row) ?? 0)) continue;
            pen.fillText("crash", x - NOTCH, row.middle - BAND / 2 - 7);
            free.set(row, x + 40);
        }
    };

    function fadeAfterCauses({ page, pen, colours, left, width, x }, server, row) {
        if (!page.causes) return;
        const start = Math.max(left, x(page.causes.until(server)) + 1);
        if (start >= width) return;
        pen.globalAlpha = 0.45;
        pen.fillStyle = colours.page;
        pen.fillRect(start, row.middle - BAND / 2 - 1, width - start, BAND + 2);
        pen.globalAlpha = 1;
    }

    const MARKS = {
        [Kind.ACCEPTED]: { track: -13, colour: "client", draw: triangle },
        [Kind.SAVED]: { track: 12, colour: "other", draw: square },
        [Kind.SNAPSHOT]: { track: 12, colour: "snapshot", draw: square },
        [Kind.APPLIED]: { track: 19, colour: "client", draw: dot },
    };

    function triangle(pen, x, y) {
        pen.moveTo(x - 3.5, y - 3);
        pen.lineTo(x + 3.5, y - 3);
        pen.lineTo(x, y + 3);
        pen.fill();
    }

    function square(pen, x, y) {
        pen.rect(x - 2, y - 2, 4, 4);
        pen.fill();
    }

    function dot(pen, x, y) {
        pen.arc(x, y, 2.2, 0, 7);
        pen.fill();
    }

    /** Draws saves, snapshots, and accepted and applied commands. Marks that would overlap are left out. */
    raftlab.drawMarks = frame => {
        const { pen, trace, page, rows } = frame;
        const last = new Map();
        for (let event = frame.first; event < frame.last; event++) {
            const mark = MARKS[trace.kinds[event]];
            const row = mark && page.filters.shows[event] && rows.get(trace.lanes[event]);
            if (!row) continue;
            const [x, key] = [frame.xOf(event), row.index * 64 + mark.track];
            if (x < frame.left || x - (last.get(key) ?? -MARK_GAP) < MARK_GAP) continue;
            last.set(key, x);
            pen.globalAlpha = frame.isLit(event) ? 1 : 0.2;
            pen.fillStyle = frame.colours[mark.colour];
            pen.beginPath();
            mark.draw(pen, x, row.middle + mark.track);
        }
        pen.globalAlpha = 1;
    };

    /** Draws a ring where a server's commit index advances. */
    raftlab.drawCommits = frame => {
        const { pen, page } = frame;
        if (!page.states || !page.filters.showsCommits()) return;
        pen.strokeStyle = frame.colours.client;
        pen.lineWidth = 1;
        frame.eachServer((server, row) => {
            const { times, states } = page.states.of[server];
            let last = -Infinity;
            for (let place = Math.max(1, lowerBound(times, frame.from)); times[place] <= frame.to; place++) {
                const x = frame.x(times[place]);
                if (states[place].commit <= states[place - 1].commit || x - last < 2 * MARK_GAP) continue;
                last = x;
                pen.beginPath();
                pen.arc(x, row.middle + 19, 3.8, 0, 7);
                pen.stroke();
            }
        });
    };

    /** Writes the implementation's own log lines at their instants, where there is room. */
    raftlab.drawOwnLog = frame => {
        const { pen, trace, page, rows, colours } = frame;
        const groups = new Map();
        for (let event = frame.first; event < frame.last; event++) {
            const isOwn = trace.kinds[event] === Kind.OTHER && page.filters.shows[event];
            const row = isOwn && trace.lanes[event] < CLIENTS && rows.get(trace.lanes[event]);
            if (!row || row.height < 64 || trace.times[event] < frame.from) continue;
            if (!groups.has(row)) groups.set(row, []);
            groups.get(row).push(event);
        }
        pen.font = frame.font(10, 400, "ui-monospace, monospace");
        for (const [row, events] of groups) {
            const ends = events.map(event => frame.xOf(event));
            let free = -Infinity;
            events.forEach((event, place) => {
                const x = ends[place];
                if (x < free) return;
                const next = ends.find(other => other > x + 1) ?? frame.width;
                free = x + MARK_GAP;
                pen.globalAlpha = frame.isLit(event) ? 1 : 0.3;
                pen.fillStyle = colours.soft;
                pen.fillRect(x, row.middle + 25, 1, 9);
                if (next - x < LOG_GAP) return;
                pen.fillText(fitted(trace.parts(event).body, next - x - 8), x + 4, row.middle + 33);
            });
        }
        pen.globalAlpha = 1;
    };

    /** Shortens a text in a monospaced font of 10 pixels. */
    function fitted(text, width) {
        const room = Math.floor(width / 6.05);
        return text.length <= room ? text : `${text.slice(0, room - 1)}…`;
    }
}
