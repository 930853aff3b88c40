// Chooses the period and the scale in which the page shows an instant. Hidden events do not count.
{
    const { clamp, lowerBound } = raftlab;

    /** Events that are more lines away do not belong to the period. */
    const FAR = 400;

    /** Returns the positions of a period around the chosen instant. It includes the events of a `failure` that are near. */
    raftlab.periodAround = (page, failure = page.failure) => {
        const { trace, scale, now, filters: { shown } } = page;
        const lineAt = time => lowerBound(shown, lowerBound(trace.times, time));
        const here = lineAt(now);
        const place = lines => scale.events[shown[clamp(here + lines, 0, shown.length - 1)]] ?? 0;
        let [start, end] = [place(-16), place(50)];
        if (failure) {
            // The cited events fill at least a third of the period, unless fewer than 25 events would be visible.
            const close = failure.instants().filter(time => Math.abs(lineAt(time) - here) < FAR);
            const positions = [now, ...close].map(time => scale.of(time));
            const first = Math.min(...positions);
            end = Math.max(...positions, now < failure.at ? Math.min(place(15), scale.of(failure.at)) : 0);
            start = Math.min(first, Math.max(Math.min(place(-25), end - 3 * (end - first)), place(-60)));
            // Context without messages looks empty.
            const message = shown.find(event => scale.events[event] >= start && trace.calls[event]);
            if (scale.events[message] < end) start = Math.min(first, scale.events[message]);
        }
        const margin = Math.max(200, (end - start) * 0.1);
        return [start - margin, end + margin];
    };

    /** Whether, in real time, most messages of the visible period would be vertical lines, or much of it would be empty. */
    raftlab.needsShortTime = ({ trace: { times, flights }, filters, from, to }) => {
        const latencies = [];
        let [last, idle] = [from, 0];
        for (let event = lowerBound(times, from); times[event] <= to; event++) {
            if (!filters.shows[event]) continue;
            if (flights.arrivals[event] >= 0) latencies.push(flights.ends[event] - times[event]);
            [last, idle] = [times[event], Math.max(idle, times[event] - last)];
        }
        latencies.sort((a, b) => a - b);
        return latencies[latencies.length >> 1] < (to - from) / 80 || Math.max(idle, to - last) > (to - from) / 4;
    };
}
