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

        cut(time) {
            this.cuts.push({ from: time, to: Infinity });
        }

        connect(time) {
            const last = this.cuts.at(-1);
            if (last && last.to === Infinity) last.to = time;
        }
    }

    /** Returns the history of each server. */
    raftlab.histories = trace => {
        const histories = Array.from({ length: trace.servers }, () => new History());
        for (let event = 0; event < trace.count; event++) {
            const history = histories[trace.lanes[event]];
            if (history) follow(trace, history, event);
        }
        for (const { periods } of histories) if (periods.length) periods.at(-1).to = trace.end;
        return histories;
    };

    function follow(trace, history, event) {
        const [time, term] = [trace.times[event], trace.terms[event]];
        switch (trace.kinds[event]) {
            case Kind.STARTED: return history.become(time, "follower");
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

    /** A server that asks for votes in a new term is a candidate. */
    function campaign(trace, history, event) {
        if (trace.calls[event].type !== "vote") return;
        const term = trace.calls[event].request?.term ?? history.term;
        if (history.role === "follower" || term > history.term) history.become(trace.times[event], "candidate", term);
    }

    /** A candidate that accepts entries follows their leader. */
    function obey(trace, history, event) {
        const accepts = trace.calls[event].type === "append" && trace.calls[event].reply?.success;
        if (history.role === "candidate" && accepts) history.become(trace.times[event], "follower");
    }
}
