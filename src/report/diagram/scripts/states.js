// The state of every server at any instant. raftlab embeds the states if it played the run itself. Otherwise, they are
// derived from the messages.
//
// A log is `{ base: [index, term], log: [[first index, term], …], last }`. Each pair stands for a run of entries with
// equal terms. The base is the last entry of the snapshot.
{
    const { Kind, lowerBound } = raftlab;

    const EMPTY = {
        role: "follower", term: 0, vote: null, commit: 0, applied: 0, base: [0, 0], log: [], last: 0, next: null,
        match: null,
    };

    class States {
        /**
         * `changes` are states in the order of time. They can lack the fields that have not changed. `derived` contains
         * the servers whose states follow from the messages.
         */
        constructor(servers, changes, derived) {
            this.derived = derived;
            this.isDerived = derived.length === servers;
            this.of = Array.from({ length: servers }, () => ({ times: [], states: [] }));
            for (const change of changes) this.add(change);
        }

        add(change) {
            const server = this.of[change.s];
            if (!server) return;
            server.states.push({ ...(server.states.at(-1) ?? EMPTY), ...change });
            server.times.push(change.t);
        }

        /** Returns the state of a server after all events of this instant, or undefined. */
        at(server, time) {
            const { times, states } = this.of[server];
            return states[lowerBound(times, time + 0.5) - 1];
        }

        /** Returns the true states that begin a role, a term or a life, in the order of time. */
        roleChanges() {
            const isNew = (state, place, all) => ["role", "term", "life"].some(name => state[name] !== all[place - 1]?.[name]);
            const changes = this.of.flatMap(({ states }, server) => this.derived.includes(server) ? [] : states.filter(isNew));
            // The state of some implementations does not tell candidates from followers.
            return changes.some(({ role }) => role === "candidate") ? changes.sort((a, b) => a.t - b.t) : [];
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

    /** Returns the log with these runs in place of everything from `first` on. */
    function replaceFrom(log, first, runs, last) {
        const kept = log.log.filter(([start]) => start < first);
        for (const run of runs) if (kept.at(-1)?.[1] !== run[1]) kept.push(run);
        return { base: log.base, log: kept, last };
    }

    /** Returns the runs of the entries from `first` through `last`. */
    function runs(log, first, last) {
        const inside = log.log.filter(([start]) => start > first && start <= last);
        return first > last ? [] : [[first, termAt(log, first) ?? 0], ...inside];
    }

    /** Derives states from messages, as far as they reveal them. */
    class Derivation {
        constructor(trace) {
            this.trace = trace;
            this.now = Array.from({ length: trace.servers }, () => EMPTY);
            this.changes = [];
            /** The entries of each AppendEntries request. */
            this.sent = new Map();
            for (let event = 0; event < trace.count; event++) this.visit(event);
        }

        visit(event) {
            const server = this.trace.lanes[event];
            const call = this.trace.calls[event];
            const step = Derivation.STEPS[this.trace.kinds[event]];
            if (step && server >= 0 && server < this.now.length && (!call || call.from < this.now.length)) {
                step.call(this, event, server, call);
            }
        }

        set(event, server, change) {
            const state = this.now[server];
            if (Object.keys(change).every(name => state[name] === change[name])) return;
            this.now[server] = { ...state, ...change };
            this.changes.push({ t: this.trace.times[event], s: server, ...change });
        }

        restarts(event, server) {
            const [applied] = this.now[server].base;
            const change = { role: "follower", commit: applied, applied, next: null, match: null };
            this.now[server] = { ...this.now[server], ...change };
            this.changes.push({ t: this.trace.times[event], s: server, ...change });
        }

        reports(event, server, role) {
            const [state, term] = [this.now[server], this.trace.terms[event]];
            const isCandidate = role === "follower" && state.role === "candidate" && state.term === term;
            if (isCandidate) return;
            const isNew = term > state.term;
            const match = role === "leader" ? state.match ?? this.now.map(() => 0) : null;
            this.set(event, server, { role, term, match, vote: isNew ? null : state.vote });
        }

        accepts(event, server) {
            const { index, term } = this.trace.record(event);
            this.set(event, server, replaceFrom(this.now[server], index, [[index, term]], index));
        }

        applies(event, server) {
            const { index } = this.trace.record(event);
            this.set(event, server, { applied: index, commit: Math.max(index, this.now[server].commit) });
        }

        snapshots(event, server) {
            const { index, term: stated } = this.trace.record(event);
            const state = this.now[server];
            if (index <= state.base[0]) return;
            const known = termAt(state, index);
            const term = stated ?? known ?? 0;
            const keepsTail = known === term;
            const last = keepsTail ? state.last : index;
            const log = runs(state, index + 1, last);
            const [applied, commit] = [Math.max(index, state.applied), Math.max(index, state.commit)];
            this.set(event, server, { base: [index, term], log, last, applied, commit });
        }

        sends(event, server, call) {
            const state = this.now[server];
            const { term = state.term, prev_log_index: previous, entries, leader_commit: commit } = call.request ?? {};
            if (call.type === "vote" && (term > state.term || state.role === "follower")) {
                this.set(event, server, { role: "candidate", term, vote: server, match: null });
            }
            if (call.type !== "append" || previous === undefined) return;
            const last = previous + entries;
            this.sent.set(call, { previous, last, commit, runs: runs(this.now[server], previous + 1, last) });
            this.set(event, server, { commit: Math.max(commit, this.now[server].commit) });
        }

        answers(event, server, call) {
            if (call.type === "vote" && this.trace.answer(event)?.vote_granted) {
                this.set(event, server, { role: "follower", vote: call.from });
            }
            const request = this.sent.get(call);
            if (request && this.trace.answer(event)?.success) this.appends(event, server, request);
        }

        /** Entries are only replaced from the first conflict on. */
        appends(event, server, request) {
            const state = this.now[server];
            let first = Math.max(request.previous, state.base[0]) + 1;
            const offered = { base: [0, 0], log: request.runs, last: request.last };
            while (first <= request.last && termAt(state, first) === termAt(offered, first)) first++;
            const isNew = first <= request.last;
            const log = isNew ? replaceFrom(state, first, runs(offered, first, request.last), request.last) : {};
            const commit = Math.max(state.commit, Math.min(request.commit, request.last));
            this.set(event, server, { role: "follower", commit, ...log });
        }

        returns(event, server, call) {
            const request = this.sent.get(call);
            const { match } = this.now[server];
            if (!request || !match || !call.reply?.success || match[call.to] >= request.last) return;
            this.set(event, server, { match: match.with(call.to, request.last) });
        }
    }

    Derivation.STEPS = {
        [Kind.STARTED]: Derivation.prototype.restarts,
        [Kind.LEADS](event, server) { this.reports(event, server, "leader"); },
        [Kind.FOLLOWS](event, server) { this.reports(event, server, "follower"); },
        [Kind.ACCEPTED]: Derivation.prototype.accepts,
        [Kind.APPLIED]: Derivation.prototype.applies,
        [Kind.SNAPSHOT]: Derivation.prototype.snapshots,
        [Kind.SENT]: Derivation.prototype.sends,
        [Kind.ANSWERED]: Derivation.prototype.answers,
        [Kind.RETURNED]: Derivation.prototype.returns,
    };

    /** Returns the states of a run. `text` contains the embedded ones as JSON lines, and can be empty. */
    raftlab.states = (trace, text) => {
        const shown = JSON.parse(`[${text.trim().replaceAll("\n", ",")}]`);
        const showing = new Set(shown.map(({ s }) => s));
        const derived = Array.from({ length: trace.servers }, (_, server) => server).filter(each => !showing.has(each));
        const others = derived.length ? new Derivation(trace).changes.filter(({ s }) => !showing.has(s)) : [];
        return new States(trace.servers, [...shown, ...others], derived);
    };
    raftlab.termAt = termAt;
}
