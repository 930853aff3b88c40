// Happens-before: an event can only have been caused by earlier events on the same lane, and by events at the other end
// of messages that arrived before it.
{
    const { TESTER } = raftlab;

    /** The events that can have caused some chosen events. On each lane, these are all events up to a last one. */
    class Causes {
        constructor(trace, events) {
            this.trace = trace;
            this.last = new Map();
            for (const event of events) this.extend(trace.lanes[event], event);
            // Causes always have smaller numbers, so one pass backwards finds them all.
            for (let event = Math.max(-1, ...events); event >= 0; event--) this.visit(event);
        }

        extend(lane, event) {
            if (event > (this.last.get(lane) ?? -1)) this.last.set(lane, event);
        }

        visit(event) {
            const departure = this.trace.departure(event);
            if (departure >= 0 && this.has(event)) this.extend(this.trace.lanes[departure], departure);
        }

        /** Whether an event is a chosen one, or can have caused one. Actions of the tester can cause anything. */
        has(event) {
            const lane = this.trace.lanes[event];
            return lane === TESTER || event <= (this.last.get(lane) ?? -1);
        }

        /** Whether a message arrived early enough to be a cause. */
        hasFlight(event) {
            const arrival = this.trace.flights.arrivals[event];
            return arrival >= 0 && this.has(arrival);
        }

        /** Returns the instant of the last cause on a lane. */
        until(lane) {
            const last = this.last.get(lane) ?? -1;
            return last < 0 ? -Infinity : this.trace.times[last];
        }
    }

    raftlab.Causes = Causes;
}
