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
            /** The last term in which it has asked for votes. */
            this.asked = -1;
        }

        become(time, role, term = this.term) {
            const last = this.periods.at(-1);
            if (last && role === this.role && term === this.term) return;
            if (last) last.to = time;
            Object.assign(this, { role, term });
            if (last && last.from === time) this.periods.pop();
            this.periods.push({ from: time, to: Infinity, role, term });
        }

        start(time) {
            this.asked = -1;
            this.become(time, "follower");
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

    /** Returns the history of each server. Messages only suggest who is a candidate, so `states` overrule them. */
    raftlab.histories = (trace, states) => {
        const histories = Array.from({ length: trace.servers }, () => new History());
        const changes = states?.roleChanges() ?? [];
        const known = new Set(changes.map(({ s }) => s));
        let next = 0;
        for (let event = 0; event < trace.count; event++) {
            const lane = trace.lanes[event];
            if (histories[lane] && !(trace.calls[event] && known.has(lane))) follow(trace, histories[lane], event);
            for (; changes[next]?.t < (trace.times[event + 1] ?? Infinity); next++) {
                const { s: server, t: time, role, term } = changes[next];
                if (!["crashed", "paused"].includes(histories[server].role)) histories[server].become(time, role, term);
            }
        }
        for (const { periods } of histories) if (periods.length) periods.at(-1).to = trace.end;
        return histories;
    };

    function follow(trace, history, event) {
        const [time, term] = [trace.times[event], trace.terms[event]];
        switch (trace.kinds[event]) {
            case Kind.MEMBERS: return history.useMembers(time, trace.name(trace.lanes[event]), trace.record(event));
            case Kind.STARTED: return history.start(time);
            case Kind.CRASHED: return history.become(time, "crashed");
            case Kind.PAUSED: return history.pause(time);
            case Kind.RESUMED: return history.become(time, history.before);
            case Kind.CUT: return history.cut(time);
            case Kind.CONNECTED: return history.connect(time);
            case Kind.LEADS: return history.become(time, "leader", term);
            case Kind.FOLLOWS: return stepDown(history, time, term);
            case Kind.SENT: return campaign(trace, history, event);
            case Kind.ANSWERED: return obey(trace, history, event);
        }
    }

    /** A candidate also reports that it does not lead. */
    function stepDown(history, time, term) {
        if (history.role !== "candidate" || history.term !== term) history.become(time, "follower", term);
    }

    /** A server that asks for votes in a new term is a candidate. Some of its requests can leave after the election. */
    function campaign(trace, history, event) {
        if (trace.calls[event].type !== "vote") return;
        const term = trace.calls[event].request?.term ?? history.term;
        if (term < history.term || term === history.asked) return;
        history.asked = term;
        if (history.role === "follower" || term > history.term) history.become(trace.times[event], "candidate", term);
    }

    /** A candidate follows the leader of its term, even if it refuses the entries. */
    function obey(trace, history, event) {
        const { type, request, reply } = trace.calls[event];
        const isLeader = ["append", "snapshot"].includes(type) && (reply?.success || request?.term >= history.term);
        if (history.role === "candidate" && isLeader) history.become(trace.times[event], "follower");
    }
}
