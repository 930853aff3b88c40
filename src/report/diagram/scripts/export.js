// Exports the run for other tools.
{
    const { TESTER, CLIENTS, byId } = raftlab;

    /** Returns the visible events in the form that ShiViz expects by default: an event, then a host and its clock. */
    function shiviz(page) {
        const { trace, filters, scale: { events: positions } } = page;
        const [clocks, sent, lines] = [new Map(), new Map(), []];
        for (const event of filters.shown) {
            const lane = trace.lanes[event];
            if (lane === TESTER || positions[event] < page.from || positions[event] > page.to) continue;
            const host = trace.name(lane);
            const clock = { ...clocks.get(host) };
            const cause = sent.get(trace.departure(event)) ?? {};
            for (const [other, count] of Object.entries(cause)) clock[other] = Math.max(clock[other] ?? 0, count);
            clock[host] = (clocks.get(host)?.[host] ?? 0) + 1;
            clocks.set(host, clock);
            sent.set(event, clock);
            lines.push(trace.line(event), `${host} ${JSON.stringify(clock)}`);
        }
        return `${lines.join("\n")}\n`;
    }

    /** Returns the run in the Chrome trace format. Each server and client is a process, and messages are flows. */
    function chrome({ trace, histories }) {
        const events = [];
        const lanes = [...new Set(trace.lanes)].filter(lane => lane !== TESTER);
        for (const pid of lanes) events.push({ ph: "M", name: "process_name", pid, args: { name: trace.name(pid) } });
        histories.forEach(({ periods }, pid) => periods.forEach(({ from: ts, to, role, term }) =>
            events.push({ ph: "X", name: term === null ? role : `${role}, term ${term}`, cat: "role", pid, tid: 0, ts, dur: to - ts })));
        for (const { lane, begin, end, text } of trace.operations) {
            const [ts, last] = [trace.times[begin], end < 0 ? trace.end : trace.times[end]];
            events.push({ ph: "X", name: text, cat: "operation", pid: lane, tid: 0, ts, dur: last - ts });
        }
        for (let event = 0; event < trace.count; event++) events.push(...chromeEvent(trace, event));
        return JSON.stringify({ displayTimeUnit: "ms", traceEvents: events });
    }

    function chromeEvent(trace, event) {
        const lane = trace.lanes[event];
        const place = { pid: lane === TESTER ? CLIENTS - 1 : lane, tid: 1, ts: trace.times[event] };
        const name = trace.line(event).slice(11);
        const { flights, calls } = trace;
        if (!calls[event]) return [{ ph: "i", s: "t", name, cat: "event", ...place }];
        const slice = { ph: "X", dur: 1, name, cat: "message", ...place };
        const flow = { name: calls[event].name, cat: "message", ...place };
        if (flights.arrivals[event] >= 0) return [slice, { ph: "s", id: event, ...flow }];
        const start = trace.departure(event);
        return start >= 0 ? [slice, { ph: "f", bp: "e", id: start, ...flow }] : [slice];
    }

    const EXPORTS = {
        shiviz: { make: shiviz, ending: "shiviz.log", type: "text/plain" },
        chrome: { make: chrome, ending: "perfetto.json", type: "application/json" },
        text: { make: ({ trace }) => trace.text, ending: "log", type: "text/plain" },
    };

    raftlab.export = (page, format) => {
        const { ending, type } = EXPORTS[format];
        const url = URL.createObjectURL(new Blob([raftlab.exported(page, format)], { type }));
        const name = `${page.about.test.replaceAll("/", "-")}-${page.about.seed}.${ending}`;
        raftlab.element("a", { href: url, download: name }).click();
        setTimeout(() => URL.revokeObjectURL(url), 10_000);
    };

    /** Returns the text of an export. */
    raftlab.exported = (page, format) => EXPORTS[format].make(page);

    raftlab.listenForExports = page => {
        for (const button of document.querySelectorAll("[data-export]")) {
            button.onclick = () => {
                raftlab.export(page, button.dataset.export);
                byId("export").open = false;
            };
        }
    };
}
