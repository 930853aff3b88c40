// The state of every server at any instant, as raftlab observed it. A page about a stored trace has no states.
//
// A log is `{ base: [index, term], log: [[first index, term], …], last }`. Each pair stands for a run of entries with
// equal terms. The base is the last entry of the snapshot.
{
    const { lowerBound } = raftlab;

    class States {
        /** `text` has the lines of `states.rs`. They lack the fields that have not changed. */
        constructor(servers, text) {
            this.isKnown = text !== "";
            /** The state of some implementations does not tell candidates from followers. */
            this.hasCandidates = false;
            this.of = Array.from({ length: servers }, () => ({ times: [], states: [] }));
            for (const change of JSON.parse(`[${text.trim().replaceAll("\n", ",")}]`)) this.add(change);
        }

        add(change) {
            const server = this.of[change.s];
            if (!server) return;
            server.states.push({ ...server.states.at(-1), ...change });
            this.hasCandidates ||= change.role === "candidate";
            server.times.push(change.t);
        }

        /** Returns the state of a server after all events of this instant, or undefined. */
        at(server, time) {
            const { times, states } = this.of[server];
            return states[lowerBound(times, time + 0.5) - 1];
        }

        /** Returns the states that begin a role, a term or a life, in the order of time. */
        roleChanges() {
            const isNew = (state, place, all) => ["role", "term", "life"].some(name => state[name] !== all[place - 1]?.[name]);
            return this.of.flatMap(({ states }) => states.filter(isNew)).sort((a, b) => a.t - b.t);
        }

        /** Returns the state of a server before this instant, or undefined. */
        before(server, time) {
            const { times, states } = this.of[server];
            return states[lowerBound(times, time - 0.5) - 1];
        }
    }

    /** Returns the term of an entry, `null` if it is only in the snapshot, or undefined if there is none. */
    function termAt({ base, log, last }, index) {
        if (index > last || index < 1) return undefined;
        if (index <= base[0]) return index === base[0] ? base[1] : null;
        let place = log.length - 1;
        while (place > 0 && log[place][0] > index) place--;
        return log[place]?.[1];
    }

    raftlab.States = States;
    raftlab.termAt = termAt;
}
