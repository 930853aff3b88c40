// Describes events in plain English.
{
    const { Kind, TESTER, duration } = raftlab;

    /** Returns a range of entries: `entries 126–127`. */
    raftlab.entryRange = ({ first, last }) => first === last ? `entry ${first}` : `entries ${first}–${last}`;

    /** Returns the entries of an AppendEntries request. */
    function entries({ prev_log_index: previous, entries: count }) {
        return count ? raftlab.entryRange({ first: previous + 1, last: previous + count }) : "a heartbeat";
    }

    const content = {
        vote: ({ term }) => `a request for votes in term ${term}`,
        append: request => request.entries === 0 ? `a heartbeat of term ${request.term}` : entries(request),
        snapshot: ({ last_included_index: last = "?" }) => `a snapshot through ${last}`,
    };

    /** Returns what a call carries. */
    function carries(call) {
        const describe = content[call.type];
        return describe && call.request ? describe(call.request) : `${call.name}#${call.number}`;
    }

    function answers(trace, event, { from, type, request }) {
        const reply = trace.answer(event);
        const caller = trace.name(from);
        if (type === "vote" && request && reply) {
            return `${reply.vote_granted ? "votes" : "does not vote"} for ${caller} in term ${request.term}`;
        }
        if (type === "append" && request && reply) {
            const verb = reply.success ? "acknowledges" : "refuses";
            const report = reply.term === request.term ? "" : `, and reports term ${reply.term}`;
            return `${verb} ${entries(request)} from ${caller}, leader of term ${request.term}${report}`;
        }
        return `answers ${caller}: ${trace.tail(event, trace.record(event).text)}`;
    }

    const since = (trace, event, start) =>
        start < 0 ? "" : ` after ${duration(trace.times[event] - trace.times[start])}`;

    const LOSSES = {
        Request: "the network loses the request",
        Reply: "the network loses the reply",
        TargetGone: "no reply, because the target crashed or was cut off",
        Unreachable: "the target is unreachable",
    };
    const SNAPSHOT_VERBS = { Taken: "takes", Applied: "applies", Restored: "restores" };

    const messages = {
        [Kind.SENT]: (trace, event, call) => call.type === "vote" && call.request
            ? `asks ${trace.name(call.to)} for its vote in term ${call.request.term}`
            : `sends ${trace.name(call.to)} ${carries(call)}`,
        [Kind.ARRIVED]: (trace, event, call) =>
            `receives ${carries(call)} from ${trace.name(call.from)}${call.arrived === event ? "" : " again"}${since(trace, event, call.sent)}`,
        [Kind.ANSWERED]: answers,
        [Kind.RETURNED]: (trace, event, call) =>
            `receives ${trace.name(call.to)}'s reply to ${carries(call)}${since(trace, event, call.answered)}`,
        [Kind.LOST]: (trace, event, call) =>
            `sends ${trace.name(call.to)} ${carries(call)}: ${LOSSES[trace.record(event).loss]}`,
        [Kind.HELD]: (trace, event, call) =>
            `will get the reply of ${trace.name(call.to)} late, at ${raftlab.clock(call.heldUntil)}`,
        [Kind.FAILED]: (trace, event, call) =>
            `gives up ${call.name}#${call.number} to ${trace.name(call.to)}${since(trace, event, call.sent)}`,
    };

    const reports = {
        [Kind.LEADS]: (trace, event) => `is the leader of term ${trace.terms[event]}`,
        [Kind.FOLLOWS]: (trace, event) => `is in term ${trace.terms[event]} and does not lead`,
        [Kind.ACCEPTED]: (trace, event, { index, term, command }) =>
            `accepts, as entry ${index} of term ${term}, the command ${trace.tail(event, command)}`,
        [Kind.APPLIED]: (trace, event, { index, command }) => `applies entry ${index}: ${trace.tail(event, command)}`,
        [Kind.SAVED]: (trace, event, { state, snapshot }) =>
            `saves ${state} bytes of state${snapshot === null ? "" : `, ${snapshot} of snapshot`}`,
        [Kind.SNAPSHOT]: (trace, event, { action, index, bytes }) =>
            `${SNAPSHOT_VERBS[action]} a snapshot through ${index} (${bytes} bytes)`,
        [Kind.STARTED]: () => "starts",
        [Kind.CRASHED]: () => "crashes",
        [Kind.PAUSED]: () => "is paused",
        [Kind.RESUMED]: () => "runs again",
        [Kind.CONNECTED]: () => "is connected",
        [Kind.CUT]: () => "is cut off from the network",
    };

    /** Returns what happens in an event, without its subject: `votes for S1 in term 3`. */
    raftlab.action = (trace, event) => {
        const [kind, call] = [trace.kinds[event], trace.calls[event]];
        if (call) return messages[kind](trace, event, call);
        return reports[kind]?.(trace, event, trace.record(event)) ?? trace.parts(event).body;
    };

    /** Returns what happens in an event as a sentence. */
    raftlab.sentence = (trace, event) => {
        const lane = trace.lanes[event];
        const action = raftlab.action(trace, event);
        if (lane === TESTER) return action;
        const isOwn = trace.kinds[event] === Kind.OTHER;
        return `${trace.name(lane)}${isOwn ? ":" : ""} ${action}`;
    };
}
