// The failure of the run: the events that contradict each other, and the panel that explains them.
{
    const { Kind, TESTER, CLIENTS, lowerBound, element, byId, clock } = raftlab;

    const INSTANT = /(\d{3,}\.\d{6})/;

    /** Which line of an instant says most about what happened, the best first. */
    const TELLING = [
        Kind.ANSWERED, Kind.LEADS, Kind.ACCEPTED, Kind.APPLIED, Kind.DONE, Kind.CALLS, Kind.SNAPSHOT, Kind.CRASHED,
        Kind.STARTED, Kind.SENT, Kind.RETURNED, Kind.ARRIVED, Kind.SAVED,
    ];

    class Failure {
        constructor(trace, about) {
            const { rule, at_us: at, began_us: began, evidence, locations, lines, servers, indices } = about;
            /** `indices` are those of log entries that the evidence refers to. */
            Object.assign(this, { trace, about, rule, evidence, servers, indices });
            /** The instants that the evidence names for events that happened a little earlier. */
            this.effects = new Map();
            const cited = lines.map(line => find(trace, line)).filter(event => event >= 0);
            // If many lines are cited, the last ones are missing.
            const named = this.named(evidence.flatMap(fact => fact.instants));
            const times = new Set(cited.map(event => trace.times[event]));
            const events = named.every(event => times.has(trace.times[event])) && cited.length ? cited : named;
            this.reported = at ?? trace.times[events.at(-1)] ?? trace.end;
            // A run can get stuck after its last event.
            this.at = Math.min(began ?? this.reported, trace.end);
            this.locations = locations.map(each => ({
                ...each, place: `${each.file}:${each.line}`, text: each.text.trim(), at: each.at_us,
            }));
            // The evidence of a panic names no instant.
            const marked = points(trace, events.length || servers.length !== 1 ? events : this.named([this.at]), this);
            const last = marked.findLast(point => trace.times[point.event] <= this.at);
            /** The event to select at the failure. */
            this.event = last?.event ?? trace.lastAt(this.at);
            const [first] = this.locations;
            // A goroutine can have waited in its line long before the call that hangs.
            const isStep = Number.isInteger(first?.at) && (first.wrong || began === null);
            /** The first location with its event, unless its instant is unknown. */
            this.step = isStep ? this.markStep(first, marked) : null;
            /** The event and the instant at which the page opens. */
            this.opening = this.step ?? { event: this.event, at: this.at };
            /** Places in the diagram, numbered in the order of time. */
            this.points = marked.sort((a, b) => a.times[0] - b.times[0]).map((point, place) => Object.assign(point, { number: place + 1 }));
            this.events = this.points.flatMap(point => point.events);
            this.flights = new Set(this.points.flatMap(point => flights(trace, point)));
            const ends = [...this.flights].flatMap(flight => [trace.calls[flight].from, trace.calls[flight].to]);
            /** The servers and clients that take part. */
            this.lanes = new Set([...servers, ...this.points.map(({ lane }) => lane), ...ends]);
            /** Whether it is about operations of clients. */
            this.hasOperations = this.points.some(({ operation }) => operation);
        }

        /** Returns the events whose causes are not faded. */
        effectsToExplain() {
            const { trace, servers, about } = this;
            const end = trace.lastAt(this.reported);
            // If something has not happened, or nobody is named, any server can be to blame.
            const isOpen = about.is_absence || (!servers.length && !this.hasOperations);
            const lanes = isOpen ? [...new Set(trace.lanes)] : servers;
            const last = lanes.filter(lane => lane !== TESTER).map(lane => trace.lanes.lastIndexOf(lane, end));
            return [...this.events, ...last.filter(event => event >= 0)];
        }

        /** Adds the point of the first location to `marked`, if its server is known. Returns the location with its step. */
        markStep(location, marked) {
            const { trace, about, servers } = this;
            const { at } = location;
            const [from, to] = about.step_us ?? [at, at];
            const lane = about.step_server ?? (at === this.reported && servers.length === 1 ? servers[0] : undefined);
            const trigger = trace.lanes.lastIndexOf(lane, trace.lastAt(at));
            if (trigger < 0) return { ...location, from: at, events: [], event: at === this.at ? this.event : trace.lastAt(at) };

            const events = eventsOf(trace, lane, from, to);
            // A step that follows a timer can have no event. The point then only belongs to its instant.
            const event = events.length ? beginningOf(trace, events) : trigger;
            let point = marked.find(each => each.lane === lane && !each.operation && each.times.some(time => time >= from && time <= to));
            // Evidence about a state only names an instant, and the event at that instant can be about anything.
            const namesEvent = ({ instants, kind, has_call: hasCall }) => instants.includes(point.times[0]) && (kind || hasCall);
            const isCited = () => this.evidence.some(fact => fact.instants.includes(point.times[0]));
            const isOwn = !point || !(point.event === event ? isCited() : this.evidence.some(namesEvent));
            if (!point) marked.push(point = { lane, events: [], times: [] });
            if (isOwn) Object.assign(point, { event, events: [], isStep: true, text: `${location.place}: ${location.says}` });
            point.times = [...point.times, at, events.length ? trace.times[point.event] : at];
            point.events = [...new Set([...point.events, ...events.filter(each => trace.calls[each] === trace.calls[event])])];
            return { ...location, lane, from, events, event: events.length ? event : point.event, point };
        }

        /** Returns the source line that the report names for a selection, or undefined. */
        locationAt(event, time) {
            const { step } = this;
            if (time === step?.at && (event === step.event || step.events.includes(event))) return step;
            const isFailure = event === this.event || this.trace.lanes[event] === TESTER;
            if (!isFailure || time !== this.at) return undefined;
            return this.locations.find(({ at }) => [this.reported, this.at, null].includes(at));
        }

        /** Returns the instants that explain the failure. The last message before the opening has often caused it. */
        instants() {
            const { trace, opening } = this;
            const lane = trace.lanes[opening.event];
            let arrival = trace.lastAt(opening.at);
            while (arrival >= 0 && (trace.lanes[arrival] !== lane || trace.departure(arrival) < 0)) arrival--;
            const events = [...this.events, ...this.flights, ...(arrival < 0 ? [] : [trace.departure(arrival)])];
            return [this.at, opening.at, ...events.map(event => trace.times[event]).filter(time => time <= this.at)];
        }

        /**
         * Returns the operations whose calls and returns are at these instants. If there are none, returns the events
         * at these instants, on the servers that take part.
         */
        named(times) {
            const { trace, servers } = this;
            const instants = new Set(times);
            const isNamed = event => instants.has(trace.times[event]);
            const operations = trace.operations.filter(({ begin, end }) => isNamed(begin) && isNamed(end));
            if (operations.length) return operations.flatMap(({ begin, end }) => [begin, end]);
            const takesPart = lane => lane !== TESTER && (!servers.length || servers.includes(lane));
            return [...instants].flatMap(time => {
                const events = eventsAt(trace, time).filter(event => takesPart(trace.lanes[event]));
                return events.length ? events : this.triggers(time);
            });
        }

        /** In Go, computation takes time. Returns the last events of the servers before an instant without any. */
        triggers(time) {
            const { trace, servers, effects } = this;
            const last = trace.lastAt(time);
            const events = servers.map(server => trace.lanes.lastIndexOf(server, last)).filter(event => event >= 0);
            for (const event of events) effects.set(event, time);
            return events;
        }

        /** Whether a server takes part in the contradiction at this instant. */
        isAbout(server, time) {
            if (time === this.at && this.servers.includes(server)) return true;
            return this.points.some(({ lane, times }) => lane === server && times.includes(time));
        }

        /** Whether this is the instant of the failure, or of an event that contradicts another one. */
        isShown(time) {
            return time === this.at || this.points.some(({ times }) => times.includes(time));
        }

        /**
         * Returns the point that a sentence means with an instant. If the sentence names a period, `other` is its other
         * end. Operations can end and begin at the same instant.
         */
        pointAt(time, other) {
            const points = this.points.filter(point => point.times.includes(time));
            return points.find(({ times }) => times.includes(other)) ?? points[0];
        }
    }

    /** Converts the text of an instant to microseconds. */
    const micros = text => Math.round(parseFloat(text) * 1e6);

    /** Returns all events of an instant. */
    function eventsAt(trace, time) {
        const events = [];
        for (let event = lowerBound(trace.times, time); trace.times[event] === time; event++) events.push(event);
        return events;
    }

    /** Returns the events of a server in a period. */
    function eventsOf(trace, lane, from, to) {
        const events = [];
        for (let event = lowerBound(trace.times, from); trace.times[event] <= to; event++) {
            if (trace.lanes[event] === lane) events.push(event);
        }
        return events;
    }

    /** Returns the event that stands for a step: the reply or the request that it handles, if there is only one. */
    function beginningOf(trace, events) {
        const inputs = events.filter(event => trace.departure(event) >= 0);
        if (inputs.length !== 1) return mostTelling(trace, events);
        return mostTelling(trace, events.filter(event => trace.calls[event] === trace.calls[inputs[0]]));
    }

    function find(trace, line) {
        return trace.starts.indexOf(trace.text.indexOf(`${line}\n`));
    }

    /** Groups events by lane and instant, or by operation. */
    function points(trace, events, { evidence, effects }) {
        const groups = new Map();
        for (const event of [...new Set(events)].sort((a, b) => a - b)) {
            const lane = trace.lanes[event];
            if (lane === TESTER) continue;
            const operation = trace.operations.find(({ begin, end }) => begin === event || end === event);
            const key = operation ?? `${lane} ${trace.times[event]}`;
            if (!groups.has(key)) groups.set(key, { lane, operation, events: [] });
            groups.get(key).events.push(event);
        }
        return [...groups.values()].map(group => {
            const times = group.events.map(event => effects.get(event) ?? trace.times[event]);
            const events = group.events.flatMap(event => withAnswer(trace, event));
            const fact = evidence.find(({ instants }) => instants.includes(times[0]));
            // Not all lines are cited.
            const isMeant = event => trace.lanes[event] === group.lane && trace.kinds[event] === Kind[fact?.kind];
            const meant = eventsAt(trace, times[0]).filter(isMeant);
            const event = meant.find(each => fact.indices.includes(trace.record(each).index)) ?? meant[0] ?? mostTelling(trace, events);
            return { ...group, events: [...new Set([...events, event])], times, event };
        });
    }

    /** Returns an event, and the answer if a server gives one at the same instant. Not all lines are cited. */
    function withAnswer(trace, event) {
        const isAnswer = stage => stage > event && trace.kinds[stage] === Kind.ANSWERED;
        const answer = trace.kinds[event] === Kind.ARRIVED ? trace.calls[event].stages().find(isAnswer) ?? -1 : -1;
        return answer >= 0 && trace.times[answer] === trace.times[event] ? [event, answer] : [event];
    }

    /** Returns the event that says most. */
    function mostTelling(trace, events) {
        const rank = event => {
            const place = TELLING.indexOf(trace.kinds[event]);
            return place < 0 ? TELLING.length : place;
        };
        return events.reduce((best, event) => rank(event) < rank(best) ? event : best);
    }

    /** Returns the flights that belong to a point: the request that was answered, or all messages of an operation. */
    function flights(trace, { event, events, operation, isStep }) {
        // What a server sends at the instant of a wrong step need not be wrong.
        if (isStep && trace.kinds[event] === Kind.SENT) return [];
        if (operation) return messagesOf(trace, operation);
        // A follower applies the snapshot or the entries of the request that it answers at the same instant.
        const isAnswer = other => trace.kinds[other] === Kind.ANSWERED;
        const call = trace.calls[[Kind.SNAPSHOT, Kind.APPLIED].includes(trace.kinds[event]) ? events.find(isAnswer) : event];
        if (!call) return [];
        const isReply = trace.kinds[event] === Kind.RETURNED;
        return [isReply ? call.answered : call.sent].filter(flight => flight >= 0);
    }

    /** Returns the messages of an operation. If a leader accepted some of its requests, the others do not matter. */
    function messagesOf(trace, { lane, begin, end }) {
        const calls = new Set(trace.calls.slice(begin, end < 0 ? trace.count : end).filter(call => call?.from === lane));
        const accepted = [...calls].filter(call => wasAccepted(trace, call));
        const relevant = accepted.length ? accepted : [...calls];
        return relevant.flatMap(({ sent, answered }) => [sent, answered]).filter(event => event >= 0);
    }

    /** Whether the server accepted a command when it received this request. */
    function wasAccepted(trace, { to, arrived }) {
        if (arrived < 0) return false;
        const sameTime = eventsAt(trace, trace.times[arrived]);
        return sameTime.some(event => trace.kinds[event] === Kind.ACCEPTED && trace.lanes[event] === to);
    }

    /** Returns a text in which every instant is a button, with the number of its place in the diagram. */
    function linked(text, page) {
        // Every other part is an instant.
        const parts = text.split(INSTANT);
        const other = place => {
            if (parts[place + 1] === " to ") return micros(parts[place + 2]);
            return parts[place - 1] === " to " ? micros(parts[place - 2]) : undefined;
        };
        return parts.map((part, place) => place % 2 ? instantButton(part, other(place), page) : part);
    }

    function instantButton(text, other, page) {
        const time = micros(text);
        const point = page.failure.pointAt(time, other);
        const go = () => page.jump(() => point ? page.select(point.event) : page.selectInstant(time));
        return numbered(point, text, go);
    }

    function numbered(point, text, go) {
        const badge = point ? [element("i", { ariaHidden: "true" }, String(point.number))] : [];
        return element("button", { type: "button", className: "instant", onclick: go }, ...badge, text);
    }

    /** Lists the operations of a history that is not linearizable in the order of their returns. */
    function attemptedOrder(page) {
        const { trace, failure } = page;
        const operations = failure.points.filter(point => point.operation?.end >= 0);
        if (operations.length < 2) return [];
        operations.sort((a, b) => a.operation.end - b.operation.end);
        const steps = operations.map(({ lane, number, operation, event }) => {
            const fails = trace.times[operation.end] === failure.at;
            const text = `${trace.name(lane)} ${shorten(operation.text)}${fails ? " – does not fit" : ""}`;
            const className = fails ? "step fails" : "step";
            const properties = { type: "button", className, onclick: () => page.jump(() => page.select(event)) };
            return element("button", properties, element("i", {}, String(number)), text);
        });
        return [element("li", { className: "order" }, "In the order of their returns: ", ...steps)];
    }

    /** Shows the first source line of the report. */
    function firstLocation(page) {
        const { locations: [{ wrong, place, function: name, text, says }], step } = page.failure;
        const when = step ? [" at ", numbered(step.point, clock(step.at), () => page.toOpening())] : [];
        const head = element("b", {}, wrong ? "First wrong step" : "Related line");
        const where = ` in ${place}${name && `, ${name}`}${says && `: ${says}`}`;
        return element("li", { id: "location" }, head, ...when, where, element("code", {}, text));
    }

    const shorten = text => text.length > 60 ? `${text.slice(0, 59)}…` : text;

    /** Fills the panel above the diagram. */
    raftlab.showFailure = page => {
        const { failure } = page;
        byId("failure").hidden = false;
        const { headline, why, story, block } = failure.about;
        byId("headline").textContent = headline;
        const sentences = failure.evidence.map(({ text }) => element("li", {}, ...linked(text.replaceAll("\n", " · "), page)));
        sentences.unshift(...why.map(text => element("li", { className: "why" }, ...linked(text, page))));
        if (story) sentences.unshift(element("li", { id: "story" }, story.join("\n")));
        if (failure.locations.length) sentences.unshift(firstLocation(page));
        byId("evidence").replaceChildren(...sentences, ...attemptedOrder(page));
        byId("block").textContent = block;
        byId("full-report").hidden = !block;
        byId("full-report").onclick = () => byId("report").showModal();
    };

    raftlab.Failure = Failure;
}
