// Reads the lines of a trace. `docs/traces.md` describes their format.
//
// A trace can have 100,000 lines, so their properties are in typed arrays with one element per line. An *event* is the
// number of a line. A *lane* is a row of the diagram: servers have their own number, and client n has CLIENTS + n.
{
    const { lowerBound } = raftlab;

    /** What a line says. OTHER includes the implementation's own log lines. */
    const KINDS = [
        "OTHER", "SENT", "ARRIVED", "ANSWERED", "RETURNED", "LOST", "HELD", "FAILED", "LEADS", "FOLLOWS", "ACCEPTED",
        "APPLIED", "SAVED", "SNAPSHOT", "STARTED", "CRASHED", "PAUSED", "RESUMED", "CONNECTED", "CUT", "CALLS", "DONE",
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
    const MOST_LANES = 4096;
    const TESTER = -1;

    const HEAD = /(\d+\.\d{6}) ([A-Z0-9]{4}) (?:S(\d+)\.\d+ T(\d+) |C(\d+) )?/y;
    const MESSAGE = /(->|<-) (S|C)(\d+) (\S+)#(\d+) ?/y;
    const LOSS = /request lost|reply lost|no reply: |unreachable, /y;
    const STEP = /(start|crash|pause|resume|connect|disconnect) S(\d+)/y;
    const STEPS = {
        start: Kind.STARTED, crash: Kind.CRASHED, pause: Kind.PAUSED, resume: Kind.RESUMED, connect: Kind.CONNECTED,
        disconnect: Kind.CUT,
    };
    /** How lines about a server begin that are not about a message. */
    const REPORTS = {
        LEAD: [["leads", Kind.LEADS]],
        TERM: [["does not lead", Kind.FOLLOWS]],
        CLNT: [["accepted index=", Kind.ACCEPTED]],
        CMIT: [["applied index=", Kind.APPLIED]],
        PERS: [["saved state=", Kind.SAVED]],
        SNAP: [
            ["service took snapshot", Kind.SNAPSHOT], ["applied snapshot", Kind.SNAPSHOT],
            ["service restored snapshot", Kind.SNAPSHOT],
        ],
    };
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
            this.isHeartbeat = false;
            this.heldUntil = 0;
        }

        /** Returns the events of this call in their order. */
        stages() {
            const events = Object.values(STAGES).map(stage => this[stage]);
            return events.filter(event => event >= 0).sort((a, b) => a - b);
        }
    }

    function typeOf(name, from) {
        if (from >= CLIENTS) return "client";
        if (name.includes("Vote")) return "vote";
        if (name.includes("Append")) return "append";
        return name.includes("Snapshot") ? "snapshot" : "other";
    }

    class Trace {
        constructor(text) {
            this.text = text;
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

        read(event) {
            HEAD.lastIndex = this.starts[event];
            const head = HEAD.exec(this.text);
            const group = head ? GROUP_OF_TOPIC[head[2]] : undefined;
            if (group === undefined) return this.continueLine(event);
            const [, time, topic, server, term, client] = head;
            this.times[event] = Math.round(time * 1e6);
            this.groups[event] = group;
            const at = HEAD.lastIndex;
            if (server !== undefined) this.readServer(event, topic, Number(server), Number(term), at);
            else if (client !== undefined) this.readClient(event, CLIENTS + Number(client), at);
            else if (topic === "TEST") this.readTester(event, at);
        }

        /** Keeps a line of an unknown form with the line before it. */
        continueLine(event) {
            this.groups[event] = Group.OWN;
            if (event === 0) return;
            this.times[event] = this.times[event - 1];
            this.lanes[event] = this.lanes[event - 1];
        }

        readServer(event, topic, server, term, at) {
            if (server >= CLIENTS) return;
            this.servers = Math.max(this.servers, server + 1);
            this.lanes[event] = server;
            this.terms[event] = term;
            const report = REPORTS[topic]?.find(([text]) => this.text.startsWith(text, at));
            if (report) this.kinds[event] = report[1];
            else if (!this.readMessage(event, server, at)) this.groups[event] = Group.OWN;
        }

        readClient(event, lane, at) {
            if (lane >= MOST_LANES) return;
            this.lanes[event] = lane;
            this.groups[event] = Group.CLIENTS;
            if (this.readMessage(event, lane, at)) return;
            if (this.text.startsWith("calls ", at)) this.beginOperation(event, lane, at + 6);
            else if (this.text.startsWith("done ", at)) this.endOperation(event, lane, at + 5);
        }

        readTester(event, at) {
            STEP.lastIndex = at;
            const step = STEP.exec(this.text);
            if (!step || step[2] >= CLIENTS) return;
            this.lanes[event] = Number(step[2]);
            this.kinds[event] = STEPS[step[1]];
            this.servers = Math.max(this.servers, this.lanes[event] + 1);
        }

        /** Reads a line about a call. Returns whether it is one. */
        readMessage(event, lane, at) {
            MESSAGE.lastIndex = at;
            const message = MESSAGE.exec(this.text);
            if (!message) return false;
            const [, arrow, who, place, name, number] = message;
            const other = Number(place) + (who === "C" ? CLIENTS : 0);
            if (other >= MOST_LANES || (who === "S" && other >= CLIENTS)) return false;
            const rest = MESSAGE.lastIndex;
            const kind = this.stage(arrow, rest);
            const isTarget = kind === Kind.ARRIVED || kind === Kind.ANSWERED;
            const call = this.call(Number(number), name, isTarget ? other : lane, isTarget ? lane : other);
            call[STAGES[kind]] = event;
            if (kind === Kind.HELD) call.heldUntil = parseFloat(this.text.slice(rest + 17, rest + 32)) * 1e6;
            if (kind === Kind.SENT && call.type === "append") call.isHeartbeat = this.line(event).includes(" entries=0 ");
            if (call.isHeartbeat && this.groups[event] === Group.APPENDS) this.groups[event] = Group.HEARTBEATS;
            this.kinds[event] = kind;
            this.calls[event] = call;
            return true;
        }

        stage(arrow, at) {
            const starts = text => this.text.startsWith(text, at);
            if (arrow === "<-") {
                if (starts("delivered")) return Kind.ARRIVED;
                if (starts("answered")) return Kind.ANSWERED;
                return starts("reply held") ? Kind.HELD : Kind.RETURNED;
            }
            LOSS.lastIndex = at;
            if (LOSS.test(this.text)) return Kind.LOST;
            return starts("call failed") ? Kind.FAILED : Kind.SENT;
        }

        call(number, name, from, to) {
            let call = this.byNumber.get(number);
            if (!call) this.byNumber.set(number, call = new Call(number, name, from, to));
            return call;
        }

        beginOperation(event, lane, at) {
            this.kinds[event] = Kind.CALLS;
            const text = this.text.slice(at, this.starts[event + 1] - 1);
            const operation = { lane, begin: event, end: -1, text };
            this.operations.push(operation);
            this.open.set(lane, operation);
        }

        endOperation(event, lane, at) {
            this.kinds[event] = Kind.DONE;
            const operation = this.open.get(lane);
            if (!operation) return;
            // This text also contains the result.
            operation.text = this.text.slice(at, this.starts[event + 1] - 1);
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
            if (this.ends[event] - this.trace.times[event] > LONG) this.long.push(event);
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
