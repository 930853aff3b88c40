// The lines of a trace. `records.rs` says what they mean, and their text is only shown and searched.
//
// A trace can have 100,000 lines, so their properties are in typed arrays with one element per line. An *event* is the
// number of a line. A *lane* is a row of the diagram: servers have their own number, and client n has CLIENTS + n.
{
    const { lowerBound } = raftlab;

    /** What a line says. OTHER includes the implementation's own log lines. */
    const KINDS = [
        "OTHER", "SENT", "ARRIVED", "ANSWERED", "RETURNED", "LOST", "HELD", "FAILED", "LEADS", "FOLLOWS", "ACCEPTED",
        "APPLIED", "SAVED", "SNAPSHOT", "STARTED", "CRASHED", "PAUSED", "RESUMED", "CONNECTED", "CUT", "CALLS", "DONE",
        "MEMBERS",
    ];
    const Kind = Object.fromEntries(KINDS.map((name, number) => [name, number]));

    /** The groups of lines that the page can hide. */
    const Group = {
        VOTES: 0, APPENDS: 1, HEARTBEATS: 2, SNAPSHOTS: 3, CLIENTS: 4, LOST: 5, ROLES: 6, SAVES: 7, APPLIED: 8,
        TESTER: 9, OWN: 10,
    };
    const GROUP_OF_TOPIC = {
        TIMR: Group.OWN, VOTE: Group.VOTES, LEAD: Group.ROLES, TERM: Group.ROLES, LOG1: Group.APPENDS,
        LOG2: Group.APPENDS, CMIT: Group.APPLIED, PERS: Group.SAVES, SNAP: Group.SNAPSHOTS, DROP: Group.LOST,
        CLNT: Group.CLIENTS, TEST: Group.TESTER, INFO: Group.OWN, WARN: Group.OWN, ERRO: Group.OWN, TRCE: Group.OWN,
    };

    const CLIENTS = 256;
    const TESTER = -1;

    /** The number of cells that `records.rs` writes for each line, and their order. */
    const ROW = 4;
    const [ELAPSED, TERM, CALL, DETAILS] = [0, 1, 2, 3];

    /** The field of a call that holds the event of each stage. */
    const STAGES = {
        [Kind.SENT]: "sent", [Kind.ARRIVED]: "arrived", [Kind.ANSWERED]: "answered", [Kind.RETURNED]: "returned",
        [Kind.LOST]: "lost", [Kind.HELD]: "held", [Kind.FAILED]: "failed",
    };

    /** A remote procedure call. Its stages are events, or -1. */
    class Call {
        constructor(number, name, from, to) {
            Object.assign(this, { number, name, from, to, type: typeOf(name, from) });
            Object.assign(this, { sent: -1, arrived: -1, answered: -1, returned: -1, lost: -1, held: -1, failed: -1 });
            // The request and the reply have the fields of `Description` and `ReplyDescription`, if they are described.
            this.request = null;
            this.reply = null;
            this.isHeartbeat = false;
            this.heldUntil = 0;
            /** The later arrivals and answers of a request that the network has duplicated. */
            this.copies = [];
        }

        /** Returns the events of this call in their order. */
        stages() {
            const events = Object.values(STAGES).map(stage => this[stage]).concat(this.copies);
            return events.filter(event => event >= 0).sort((a, b) => a - b);
        }
    }

    const fieldsOf = described => described.AppendEntries ?? described.RequestVote ?? described.InstallSnapshot;

    function typeOf(name, from) {
        if (from >= CLIENTS) return "client";
        if (name.includes("Vote")) return "vote";
        if (name.includes("Append")) return "append";
        return name.includes("Snapshot") ? "snapshot" : "other";
    }

    class Trace {
        constructor(text, cells) {
            this.text = text;
            this.cells = cells;
            this.starts = starts(text);
            this.count = this.starts.length - 1;
            this.times = new Float64Array(this.count);
            this.kinds = new Uint8Array(this.count);
            this.groups = new Uint8Array(this.count);
            this.lanes = new Int16Array(this.count).fill(TESTER);
            this.terms = new Float64Array(this.count);
            this.calls = new Array(this.count).fill(null);
            this.operations = [];
            this.servers = 0;
            this.byNumber = new Map();
            this.open = new Map();
            for (let event = 0; event < this.count; event++) this.read(event);
            this.end = this.count ? this.times[this.count - 1] : 0;
            this.flights = new raftlab.Flights(this);
        }

        /** Returns the text of a line. */
        line(event) {
            return this.text.slice(this.starts[event], this.starts[event + 1] - 1);
        }

        /** Returns `[topic, lane, length of the head, record]`, or null if the line has another form. */
        details(event) {
            const details = this.cells[ROW * event + DETAILS];
            return typeof details === "number" ? this.details(details) : details;
        }

        /** Returns the parts of a line. The body follows the server and its term, or the client. */
        parts(event) {
            const [topic = "", , head = 0] = this.details(event) ?? [];
            return { topic, term: this.cells[ROW * event + TERM], body: this.line(event).slice(head) };
        }

        /** Returns what a line says: a `Record` of `trace::parse`. */
        record(event) {
            return this.details(event)?.at(-1) ?? {};
        }

        /** Returns the end of a line. Records only contain the length of such a text. */
        tail(event, length) {
            return length ? this.line(event).slice(-length) : "";
        }

        /** Returns the name of a lane, as in the trace. */
        name(lane) {
            return lane === TESTER ? "tester" : lane < CLIENTS ? `S${lane}` : `C${lane - CLIENTS}`;
        }

        /** Returns the last event at or before an instant, or the first one of the trace. */
        lastAt(time) {
            return Math.max(0, lowerBound(this.times, time + 0.5) - 1);
        }

        /** Returns the event that sent the message that arrives in this event, or -1. */
        departure(event) {
            const call = this.calls[event];
            if (this.kinds[event] === Kind.ARRIVED) return call.sent;
            return this.kinds[event] === Kind.RETURNED ? call.answered : -1;
        }

        /** Returns the reply that a server gives in an event. Each copy of a request can get another one. */
        answer(event) {
            return fieldsOf(this.record(event).reply);
        }

        read(event) {
            const details = this.details(event);
            if (!details) return this.continueLine(event);
            const [topic, owner, , record] = details;
            const lane = owner ?? TESTER;
            const kind = Kind[record.kind] ?? Kind.OTHER;
            this.times[event] = (event ? this.times[event - 1] : 0) + this.cells[ROW * event + ELAPSED];
            this.kinds[event] = kind;
            this.lanes[event] = lane;
            this.terms[event] = this.cells[ROW * event + TERM] ?? 0;
            if (lane < CLIENTS) this.servers = Math.max(this.servers, lane + 1);

            // A server that calls another group is its client.
            if (lane >= CLIENTS || (record.call && topic === "TEST")) this.groups[event] = Group.CLIENTS;
            else if (lane !== TESTER && kind === Kind.OTHER) this.groups[event] = Group.OWN;
            else this.groups[event] = GROUP_OF_TOPIC[topic];

            if (record.call) this.readMessage(event, kind, record);
            else if (kind === Kind.CALLS) this.beginOperation(event, lane, record);
            else if (kind === Kind.DONE) this.endOperation(event, lane, record);
        }

        /** Keeps a line of an unknown form with the line before it. */
        continueLine(event) {
            this.groups[event] = Group.OWN;
            if (event === 0) return;
            this.times[event] = this.times[event - 1];
            this.lanes[event] = this.lanes[event - 1];
        }

        readMessage(event, kind, record) {
            const call = this.call(this.cells[ROW * event + CALL], ...record.call);
            const isCopy = (kind === Kind.ARRIVED || kind === Kind.ANSWERED) && call[STAGES[kind]] >= 0;
            if (isCopy) call.copies.push(event);
            else call[STAGES[kind]] = event;
            if (kind === Kind.HELD) call.heldUntil = record.until_us;
            if (kind === Kind.SENT) call.request = fieldsOf(record.request);
            if (kind === Kind.ANSWERED && !isCopy) call.reply = fieldsOf(record.reply);
            call.isHeartbeat = call.type === "append" && call.request?.entries === 0;
            if (call.isHeartbeat && this.groups[event] === Group.APPENDS) this.groups[event] = Group.HEARTBEATS;
            this.calls[event] = call;
        }

        call(number, name, from, to) {
            let call = this.byNumber.get(number);
            if (!call) this.byNumber.set(number, call = new Call(number, name, from, to));
            return call;
        }

        beginOperation(event, lane, { text, reconfigures }) {
            const operation = { lane, begin: event, end: -1, text: this.tail(event, text), reconfigures };
            this.operations.push(operation);
            this.open.set(lane, operation);
        }

        endOperation(event, lane, { text }) {
            const operation = this.open.get(lane);
            if (!operation) return;
            // This text also contains the result.
            operation.text = this.tail(event, text);
            operation.end = event;
            this.open.delete(lane);
        }
    }

    /** Returns where each line starts, and where another line would start after the last one. */
    function starts(text) {
        const found = [0];
        for (let end = text.indexOf("\n"); end >= 0; end = text.indexOf("\n", end + 1)) found.push(end + 1);
        if (found.at(-1) < text.length) found.push(text.length + 1);
        return Int32Array.from(found);
    }

    Object.assign(raftlab, { Trace, Kind, Group, CLIENTS, TESTER });
}

// The lines that messages draw. A *flight* is one way of a message, and has the number of the event that starts it.
{
    const { Kind } = raftlab;

    /** Longer flights are in a separate list, so that drawing a short period does not search the whole run. */
    const LONG = 100_000;

    class Flights {
        constructor(trace) {
            this.trace = trace;
            /** When the message arrives or is lost, or 0 if the event starts no flight. */
            this.ends = new Float64Array(trace.count);
            /** The part of the way that the message takes. It is 1 if the message arrives. */
            this.reach = new Float32Array(trace.count);
            /** The event of the arrival, or -1. */
            this.arrivals = new Int32Array(trace.count).fill(-1);
            this.long = [];
            this.LONG = LONG;
            for (let event = 0; event < trace.count; event++) this.add(event);
        }

        add(event) {
            const call = this.trace.calls[event];
            if (!call) return;
            if (call.sent === event) this.request(event, call);
            else if (call.answered === event) this.reply(event, call);
            if (this.lastEnd(event) - this.trace.times[event] > LONG) this.long.push(event);
        }

        /** Returns the events in which the message of a flight arrives again. */
        laterArrivals(event) {
            const { sent, copies } = this.trace.calls[event];
            return sent === event ? copies.filter(copy => this.trace.kinds[copy] === Kind.ARRIVED) : [];
        }

        lastEnd(event) {
            return this.trace.times[this.laterArrivals(event).at(-1)] ?? this.ends[event];
        }

        request(event, call) {
            if (call.arrived >= 0) this.arrives(event, call.arrived);
            else if (call.lost >= 0) this.isLost(event, call.lost);
            else this.isUnderway(event, this.trace.end + 20_000);
        }

        reply(event, call) {
            if (call.returned >= 0) this.arrives(event, call.returned);
            else if (call.lost >= 0) this.isLost(event, call.lost);
            else this.isUnderway(event, call.heldUntil || this.trace.end + 20_000);
        }

        arrives(event, arrival) {
            this.ends[event] = this.trace.times[arrival];
            this.reach[event] = 1;
            this.arrivals[event] = arrival;
        }

        /** Some losses are known at the start. These messages end close to their sender. */
        isLost(event, loss) {
            const [start, end] = [this.trace.times[event], this.trace.times[loss]];
            this.ends[event] = Math.max(start, end);
            this.reach[event] = end > start ? 0.6 : 0.25;
        }

        /** Draws a message that has not arrived when the run ends. */
        isUnderway(event, arrival) {
            const { times, end } = this.trace;
            const part = (end - times[event]) / Math.max(1, arrival - times[event]);
            this.ends[event] = Math.min(end, arrival);
            this.reach[event] = Math.min(0.99, Math.max(0.05, part));
        }

        /** Returns the lane at the other end of a flight. */
        target(event) {
            const call = this.trace.calls[event];
            return this.trace.kinds[event] === Kind.SENT ? call.to : call.from;
        }

        /** Whether a message was lost, and not only late. */
        wasLost(event) {
            return this.reach[event] < 1 && this.trace.calls[event].lost >= 0;
        }
    }

    raftlab.Flights = Flights;
}
