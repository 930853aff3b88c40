// Describes events in plain English.
{
    const { Kind, TESTER, duration } = raftlab;

    /** Returns the fields of a line, such as `term=7`. */
    const fields = line => Object.fromEntries([...line.matchAll(/ (\w+)=(\S+)/g)].map(match => match.slice(1)));

    /** Returns the fields of the request that a call sent. */
    const request = (trace, call) => call.sent < 0 ? {} : fields(trace.line(call.sent));

    /** Returns a range of entries: `entries 126–127`. */
    raftlab.entryRange = ({ first, last }) => first === last ? `entry ${first}` : `entries ${first}–${last}`;

    /** Returns the entries of an AppendEntries request. */
    function entries({ prev = "0/0", entries = "0" }) {
        const [previous, count] = [Number(prev.split("/")[0]), Number(entries)];
        return count ? raftlab.entryRange({ first: previous + 1, last: previous + count }) : "a heartbeat";
    }

    const content = {
        vote: ({ term }) => `a request for votes in term ${term}`,
        append: request => request.entries === "0" ? `a heartbeat of term ${request.term}` : entries(request),
        snapshot: ({ last = "?" }) => `a snapshot through ${last.split("/")[0]}`,
    };

    /** Returns what a call carries. */
    function carries(trace, call) {
        const describe = content[call.type];
        return describe && call.sent >= 0 ? describe(request(trace, call)) : `${call.name}#${call.number}`;
    }

    function answers(trace, call, line) {
        const caller = trace.name(call.from);
        const sent = request(trace, call);
        const { term } = sent;
        if (call.type === "vote") {
            const grants = line.endsWith(" granted") && !line.endsWith(" not granted");
            return `${grants ? "votes" : "does not vote"} for ${caller} in term ${term}`;
        }
        if (call.type === "append") {
            const own = fields(line).term;
            const verb = line.endsWith(" ok") ? "acknowledges" : "refuses";
            const report = own === term ? "" : `, and reports term ${own}`;
            return `${verb} ${entries(sent)} from ${caller}, leader of term ${term}${report}`;
        }
        return `answers ${caller}: ${line.split(" answered ")[1] ?? ""}`;
    }

    const since = (trace, event, start) =>
        start < 0 ? "" : ` after ${duration(trace.times[event] - trace.times[start])}`;

    const LOSSES = [
        ["request lost", "the network loses the request"],
        ["reply lost", "the network loses the reply"],
        ["no reply", "no reply, because the target crashed or was cut off"],
        ["unreachable", "the target is unreachable"],
    ];

    function loses(trace, event, call) {
        const line = trace.line(event);
        const [, reason] = LOSSES.find(([text]) => line.includes(text)) ?? ["", "lost"];
        return `sends ${trace.name(call.to)} ${carries(trace, call)}: ${reason}`;
    }

    const messages = {
        [Kind.SENT]: (trace, event, call) => call.type === "vote"
            ? `asks ${trace.name(call.to)} for its vote in term ${request(trace, call).term}`
            : `sends ${trace.name(call.to)} ${carries(trace, call)}`,
        [Kind.ARRIVED]: (trace, event, call) =>
            `receives ${carries(trace, call)} from ${trace.name(call.from)}${since(trace, event, call.sent)}`,
        [Kind.ANSWERED]: (trace, event, call) => answers(trace, call, trace.line(event)),
        [Kind.RETURNED]: (trace, event, call) =>
            `receives ${trace.name(call.to)}'s reply to ${carries(trace, call)}${since(trace, event, call.answered)}`,
        [Kind.LOST]: loses,
        [Kind.HELD]: (trace, event, call) =>
            `will get the reply of ${trace.name(call.to)} late, at ${raftlab.clock(call.heldUntil)}`,
        [Kind.FAILED]: (trace, event, call) =>
            `gives up ${call.name}#${call.number} to ${trace.name(call.to)}${since(trace, event, call.sent)}`,
    };

    const reports = {
        [Kind.LEADS]: (trace, event) => `is the leader of term ${trace.terms[event]}`,
        [Kind.FOLLOWS]: (trace, event) => `is in term ${trace.terms[event]} and does not lead`,
        [Kind.ACCEPTED]: (trace, event, text) =>
            text.replace(/^accepted index=(\d+) term=(\d+)/, "accepts, as entry $1 of term $2, the command"),
        [Kind.APPLIED]: (trace, event, text) => text.replace(/^applied index=(\d+)/, "applies entry $1:"),
        [Kind.SAVED]: (trace, event, text) =>
            text.replace(/^saved state=(\d+)/, "saves $1 bytes of state").replace(/ snapshot=(\d+)/, ", $1 of snapshot"),
        [Kind.SNAPSHOT]: (trace, event, text) => text
            .replace(/^service took snapshot/, "takes a snapshot")
            .replace(/^applied snapshot/, "applies a snapshot")
            .replace(/^service restored snapshot/, "restores a snapshot")
            .replace(/ bytes=(\d+).*/, " ($1 bytes)"),
        [Kind.STARTED]: () => "starts",
        [Kind.CRASHED]: () => "crashes",
        [Kind.PAUSED]: () => "is paused",
        [Kind.RESUMED]: () => "runs again",
        [Kind.CONNECTED]: () => "is connected",
        [Kind.CUT]: () => "is cut off from the network",
    };

    /** Returns the text of a line without time, topic, server and term. */
    raftlab.bare = line => line.replace(/^\S+ \S+ (?:S\d+\.\d+ T\d+ |C\d+ )?/, "");

    /** Returns what happens in an event, without its subject: `votes for S1 in term 3`. */
    raftlab.action = (trace, event) => {
        const [kind, call] = [trace.kinds[event], trace.calls[event]];
        if (call) return messages[kind](trace, event, call);
        const text = raftlab.bare(trace.line(event));
        return reports[kind]?.(trace, event, text) ?? text;
    };

    /** Returns what happens in an event as a sentence. */
    raftlab.sentence = (trace, event) => {
        const lane = trace.lanes[event];
        const action = raftlab.action(trace, event);
        if (lane === TESTER) return action;
        const isOwn = trace.kinds[event] === Kind.OTHER;
        return `${trace.name(lane)}${isOwn ? ":" : ""} ${action}`;
    };

    raftlab.fields = fields;
}
