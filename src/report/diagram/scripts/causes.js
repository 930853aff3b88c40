// Happens-before: an event can only have been caused by earlier events on the same lane, by events at the other end
// of messages that arrived before it, and by the tester. The page only fades what certainly is none of these.
{
    const { Kind, TESTER } = raftlab;

    /** The events that can have caused some chosen events. On each lane, these are all events up to a last one. */
    class Causes {
        constructor(trace, events) {
            this.trace = trace;
            this.last = new Map();
            this.end = Math.max(-1, ...events);
            /** The tester watches all servers, so each event up to its last action can have caused that action. */
            this.watched = this.end < 0 ? -1 : trace.lanes.lastIndexOf(TESTER, this.end);
            for (const event of events) this.extend(trace.lanes[event], event);
            // Causes always have smaller numbers, so one pass backwards finds them all.
            for (let event = this.end; event > this.watched; event--) this.visit(event);
            this.lateStarts = this.firstStartsAfterEnd();
        }

        extend(lane, event) {
            if (event > (this.last.get(lane) ?? -1)) this.last.set(lane, event);
        }

        visit(event) {
            const { trace } = this;
            if (trace.departure(event) < 0 || !this.has(event)) return;
            const { answered, copies } = trace.calls[event];
            // A request that arrives twice is answered twice, and the trace does not say which answer returns.
            const answers = [answered, ...copies].filter(other => other < event && trace.kinds[other] === Kind.ANSWERED);
            const departure = trace.kinds[event] === Kind.RETURNED ? answers.at(-1) : trace.departure(event);
            this.extend(trace.lanes[departure], departure);
        }

        /** A command is logged when `Start` returns. In Go, the server can have sent it to others by then. */
        firstStartsAfterEnd() {
            const { kinds, lanes } = this.trace;
            const first = new Map();
            for (let event = this.end; (event = kinds.indexOf(Kind.ACCEPTED, event + 1)) >= 0;) {
                if (!first.has(lanes[event])) first.set(lanes[event], event);
            }
            return first;
        }

        /** Whether an event is a chosen one, or can have caused one. Actions of the tester can cause anything. */
        has(event) {
            const lane = this.trace.lanes[event];
            if (lane === TESTER || event <= this.lastOn(lane)) return true;
            return this.trace.kinds[event] === Kind.ACCEPTED && (event <= this.end || event === this.lateStarts.get(lane));
        }

        lastOn(lane) {
            return Math.max(this.watched, this.last.get(lane) ?? -1);
        }

        /** Whether a message arrived early enough to be a cause, or was missed while its receiver could still matter. */
        hasFlight(event) {
            const { flights } = this.trace;
            const arrival = flights.arrivals[event];
            return arrival >= 0 ? this.has(arrival) : event <= this.lastOn(flights.target(event));
        }

        /** Returns the instant of the last cause on a lane. */
        until(lane) {
            const last = this.lastOn(lane);
            return last < 0 ? -Infinity : this.trace.times[last];
        }
    }

    raftlab.Causes = Causes;
}
