// Places the rows of the diagram. The state of a server stands beside its row.
{
    const { clamp } = raftlab;

    /** Height of the time axis. */
    const AXIS = 42;

    /** The least and the greatest height of a client's row. Those that take part in the failure have room for text. */
    const [THIN, CLIENT] = [6, 22];
    /** The least height of all other clients together, if there are many. */
    const CROWD = 48;

    function lanesOf({ shards, histories, filters, folds, failure, clientRows, serverHeight }) {
        // In a sharded service, some numbers belong to no server.
        const exists = server => !shards.isSharded || histories[server].periods.length > 0;
        const servers = [...histories.keys()].filter(server => exists(server) && filters.hasLane(server));
        const clients = [...clientRows.of].filter(([lane]) => filters.hasLane(lane));
        const shared = new Set(clients.map(([, row]) => row));
        const cited = new Set(clients.filter(([lane]) => failure?.lanes.has(lane)).map(([, row]) => row));
        const others = shared.size - cited.size;
        const crowd = Math.min(CROWD, others * THIN);
        const start = AXIS + shards.height(folds.shards().length);
        const least = start + servers.length * serverHeight + cited.size * CLIENT + crowd;
        return { servers, clients, shared, cited, others, crowd, start, least };
    }

    /** Returns the height that all rows need. A smaller window scrolls. */
    raftlab.leastHeight = page => lanesOf(page).least;

    /** Returns the rows by lane: `{ index, top, height, middle }`. Clients come first, so that servers never displace them. */
    raftlab.layout = (page, height) => {
        const { servers, clients, shared, cited, others, crowd, start, least } = lanesOf(page);
        const usual = clamp((crowd + Math.max(0, height - least) / 2) / others, 0, CLIENT);
        let [index, top] = [0, start];
        const next = high => {
            const row = { index: index++, top, height: high, middle: top + high / 2 };
            top += high;
            return row;
        };
        const placed = new Map([...shared].map(row => [row, next(cited.has(row) ? CLIENT : usual)]));
        const rows = new Map(clients.map(([lane, row]) => [lane, placed.get(row)]));
        const serverHeight = Math.max(page.serverHeight, (height - top) / servers.length);
        for (const server of servers) rows.set(server, next(serverHeight));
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
