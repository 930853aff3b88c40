// Places the rows of the diagram. The state of a server stands beside its row.
{
    const { CLIENTS, clamp } = raftlab;

    /** Height of the time axis. */
    const AXIS = 42;

    /** Returns the rows by lane: `{ index, top, height, middle }`. */
    raftlab.layout = (page, height) => {
        // In a sharded service, some numbers belong to no server.
        const exists = server => !page.shards.height || page.histories[server].periods.length > 0;
        const servers = [...page.histories.keys()].filter(server => exists(server) && page.filters.hasLane(server));
        const start = AXIS + page.shards.height;
        const clients = page.filters.hasLane(CLIENTS) ? page.clientRows : { count: 0, of: new Map() };
        const room = height - start;
        const clientHeight = clients.count ? clamp((room * 0.35) / clients.count, 8, 22) : 0;
        const left = room - (clients.count ? clientHeight * clients.count + 8 : 0);
        const serverHeight = Math.max(page.shards.height ? 14 : 30, left / Math.max(1, servers.length));
        const rows = new Map();
        const add = (lane, index, top, high) => rows.set(lane, { index, top, height: high, middle: top + high / 2 });
        servers.forEach((server, index) => add(server, index, start + index * serverHeight, serverHeight));
        const bottom = start + servers.length * serverHeight;
        for (const [lane, row] of clients.of) {
            add(lane, servers.length + row, bottom + row * clientHeight, clientHeight);
        }
        return rows;
    };

    /** Assigns clients to rows. Clients whose operations do not overlap share a row. */
    raftlab.clientRows = trace => {
        const spans = new Map();
        for (const { lane, begin, end } of trace.operations) {
            const span = spans.get(lane) ?? { begin };
            spans.set(lane, { ...span, end: end < 0 ? trace.count : end });
        }
        const [ends, of] = [[], new Map()];
        for (const [lane, { begin, end }] of spans) {
            let row = ends.findIndex(last => last < begin);
            if (row < 0) row = ends.length;
            ends[row] = end;
            of.set(lane, row);
        }
        return { count: ends.length, of };
    };

    raftlab.AXIS = AXIS;
}
