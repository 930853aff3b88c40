// Maps time to positions in the diagram. The page can show real time, or shorten idle time.
//
// On a fast network, messages take 0.1 ms and heartbeats are 100 ms apart. In real time, one could see either the
// messages or the course of events. If idle time is shortened, one can see both.
{
    const { lowerBound } = raftlab;

    /** Real time: a position is an instant. */
    class RealTime {
        constructor(trace) {
            this.events = trace.times;
            this.arrivals = trace.flights.ends;
            this.end = trace.end;
            this.isReal = true;
        }

        of(time) {
            return time;
        }

        time(position) {
            return position;
        }
    }

    /** The distance in the diagram of two events that follow each other after `gap` microseconds. */
    const shortened = gap => 1_000 * Math.log2(1 + gap / 40);

    /** Shortened idle time. Positions between two events that are shown are proportional to time. */
    class ShortTime {
        constructor(trace, shows) {
            const { times, count, flights } = trace;
            this.times = times;
            this.events = new Float64Array(count);
            for (let last = 0, event = 1; event < count; event++) {
                if (!shows[event] && event < count - 1) continue;
                const gap = times[event] - times[last];
                const factor = gap && shortened(gap) / gap;
                for (; last < event; last++) this.events[last + 1] = this.events[last] + (times[last + 1] - times[last]) * factor;
            }
            this.end = this.events[count - 1] ?? 0;
            this.arrivals = flights.ends.map(time => time && this.of(time));
            this.isReal = false;
        }

        of(time) {
            return between(this.times, this.events, time);
        }

        time(position) {
            return between(this.events, this.times, position);
        }
    }

    /** Converts a value from one sorted array to the other. Outside of the arrays, one unit stays one unit. */
    function between(from, to, value) {
        const place = lowerBound(from, value);
        if (place === 0) return value - (from[0] ?? 0) + (to[0] ?? 0);
        if (place === from.length) return value - from[place - 1] + to[place - 1];
        const part = (value - from[place - 1]) / (from[place] - from[place - 1]);
        return to[place - 1] + part * (to[place] - to[place - 1]);
    }

    Object.assign(raftlab, { RealTime, ShortTime });
}
