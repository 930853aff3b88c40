// The role of every server over time, and the periods in which it was down, paused or cut off.
{
    const { Kind } = raftlab;

    /** The history of one server. */
    class History {
        constructor() {
            /** Periods with a role and a term. The role can also be `crashed` or `paused`. */
            this.periods = [];
            /** Periods in which the server was disconnected. */
            this.cuts = [];
            /** Periods with the members that the server uses, and its own rank. Empty if these never change. */
            this.members = [];
            this.role = "crashed";
            this.term = 0;
            this.before = "follower";
        }

        become(time, role, term = this.term) {
            const last = this.periods.at(-1);
            if (last && role === this.role && term === this.term) return;
            if (last) last.to = time;
            Object.assign(this, { role, term });
            if (last && last.from === time) this.periods.pop();
            this.periods.push({ from: time, to: Infinity, role, term });
        }

        pause(time) {
            this.before = this.role;
            this.become(time, "paused");
        }

        useMembers(time, name, { voters, outgoing, learners }) {
            const isIn = list => list.split(",").includes(name);
            const rank = isIn(voters) || isIn(outgoing) ? "voter" : isIn(learners) ? "learner" : "no member";
            if (this.members.length) this.members.at(-1).to = time;
            this.members.push({ from: time, to: Infinity, rank, voters: outgoing === "none" ? voters : `${outgoing} → ${voters}` });
        }

        cut(time) {
            this.cuts.push({ from: time, to: Infinity });
        }

        connect(time) {
            const last = this.cuts.at(-1);
            if (last && last.to === Infinity) last.to = time;
        }
    }

    /** Returns the history of each server. Without `states`, it only has the roles that the servers told the tester. */
    raftlab.histories = (trace, states) => {
        const histories = Array.from({ length: trace.servers }, () => new History());
        const changes = states?.roleChanges() ?? [];
        let next = 0;
        for (let event = 0; event < trace.count; event++) {
            const [lane, kind] = [trace.lanes[event], trace.kinds[event]];
            const isInStates = states?.isKnown && (kind === Kind.LEADS || kind === Kind.FOLLOWS);
            if (histories[lane] && !isInStates) follow(trace, histories[lane], event);
            for (; changes[next]?.t < (trace.times[event + 1] ?? Infinity); next++) {
                const { s: server, t: time, role, term } = changes[next];
                if (["crashed", "paused"].includes(histories[server].role)) continue;
                histories[server].become(time, ["leader", "candidate"].includes(role) ? role : "follower", term);
            }
        }
        for (const { periods } of histories) if (periods.length) periods.at(-1).to = trace.end;
        return histories;
    };

    function follow(trace, history, event) {
        const [time, term] = [trace.times[event], trace.terms[event]];
        switch (trace.kinds[event]) {
            case Kind.MEMBERS: return history.useMembers(time, trace.name(trace.lanes[event]), trace.record(event));
            case Kind.STARTED: return history.become(time, "follower", null);
            case Kind.CRASHED: return history.become(time, "crashed");
            case Kind.PAUSED: return history.pause(time);
            case Kind.RESUMED: return history.become(time, history.before);
            case Kind.CUT: return history.cut(time);
            case Kind.CONNECTED: return history.connect(time);
            case Kind.LEADS: return history.become(time, "leader", term);
            case Kind.FOLLOWS: return history.become(time, "follower", term);
        }
    }
}
