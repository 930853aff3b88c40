// Draws the logs of all servers as in Figure 7 of the Raft paper: one row per server, one box per entry with its term.
// Neighbouring entries share a box if no server's log changes between them.
{
    const { termAt, element } = raftlab;

    /** Returns ranges of indices `[first, last]` within which no log changes its term. */
    function ranges(logs, marked) {
        const cuts = new Set();
        for (const { base, log, last } of logs) {
            for (const [first] of log) cuts.add(first);
            cuts.add(base[0] + 1).add(last + 1);
            if (base[0] > 0) cuts.add(base[0]);
        }
        const sorted = [...cuts].sort((a, b) => a - b);
        const isInside = index => index >= sorted[0] && index < sorted.at(-1);
        for (const index of marked.filter(isInside)) cuts.add(index).add(index + 1);
        const all = [...cuts].sort((a, b) => a - b);
        return all.slice(0, -1).map((first, place) => [first, all[place + 1] - 1]);
    }

    /** Returns the log to compare others with: that of the latest leader, or else the most up-to-date one. */
    raftlab.referenceLog = states => {
        const leads = ({ role, term }) => role === "leader" ? term : -1;
        const lastTerm = state => termAt(state, state.last) ?? 0;
        return [...states].sort((a, b) => leads(b) - leads(a) || lastTerm(b) - lastTerm(a) || b.last - a.last)[0];
    };

    /** Chooses the ranges that fit. The first of them can stand for several that are left out. */
    function visible(all, states, room, focus) {
        const termsAt = index => states.map(state => termAt(state, index)).filter(term => term !== null);
        const differs = ([first]) => new Set(termsAt(first)).size > 1;
        let start = all.findIndex(([first, last]) => focus.some(index => index >= first && index <= last));
        if (start < 0) start = all.findIndex(differs);
        if (start < 0) start = all.length - 1;
        start = Math.max(0, Math.min(start - 1, all.length - 3));
        const shown = all.slice(start, start + room).map(([first, last]) => ({ first, last }));
        if (start > 0) shown.unshift({ first: all[0][0], last: all[start - 1][1], isSummary: true });
        const rest = start + room;
        if (rest < all.length) shown.push({ first: all[rest][0], last: all.at(-1)[1], isSummary: true });
        return shown;
    }

    /** Returns the columns that show the logs of these servers. `marked` are indices that the evidence names. */
    raftlab.columns = (servers, marked, width) => {
        const known = servers.map(({ state }) => state).filter(Boolean);
        if (!known.length) return [];
        const changed = servers.filter(({ state, before }) => state && before);
        const all = ranges([...known, ...changed.map(({ before }) => before)], marked);
        const isRemoved = index => changed.some(({ state, before }) => wasRemoved(state, before, index));
        const removed = all.map(([first]) => first).filter(isRemoved);
        const columns = visible(all, known, Math.max(3, Math.floor((width - 100) / 30)), removed.length ? removed : marked);
        for (const column of columns) column.isWide = !column.isSummary && removed.includes(column.first);
        return columns;
    };

    /** Whether an entry was removed or replaced at the chosen instant. */
    function wasRemoved(state, before, index) {
        const term = termAt(before, index);
        return term !== undefined && term !== null && index > state.base[0] && termAt(state, index) !== term;
    }

    /** Returns the range of entries that a server removed or replaced between two states, or undefined. */
    raftlab.removed = (state, before) => {
        if (!state || !before || state.unknown.includes("log")) return undefined;
        const gone = ranges([state, before], []).filter(([first]) => wasRemoved(state, before, first));
        if (!gone.length) return undefined;
        const [first, last] = [gone[0][0], gone.at(-1)[1]];
        return { first, last, term: termAt(before, first) };
    };

    /** Returns the widths of the columns. `isWide` says whether a box shows an old and a new term. */
    raftlab.template = columns => columns.map(({ first, last, isSummary, isWide }) => {
        if (isSummary) return "44px";
        return isWide ? "minmax(40px, 62px)" : last > first ? "minmax(26px, 58px)" : "minmax(24px, 30px)";
    }).join(" ");

    /** Returns the boxes of a server's log. */
    raftlab.boxes = (columns, state, before, leader) => columns.map(column => {
        const [index, { commit }] = [column.first, state];
        const term = termAt(state, index);
        const box = element("span", { className: `box ${look(column, state, term, leader)}` });
        const isRemoved = before && !column.isSummary && wasRemoved(state, before, index);
        if (isRemoved) box.append(element("s", { title: "removed at this instant" }, String(termAt(before, index))));
        if (term !== undefined) box.append(column.isSummary ? "…" : term === null ? "snap" : String(term));
        const committed = Math.min(1, Math.max(0, (commit - index + 1) / (column.last - index + 1)));
        if (term !== undefined && committed > 0) box.append(element("u", { style: `width: ${committed * 100}%` }));
        return box;
    });

    function look({ first, isSummary }, state, term, leader) {
        if (term === undefined) return "missing";
        if (isSummary) return "summary";
        if (first <= state.base[0]) return "compacted";
        return term === termAt(leader, first) || termAt(leader, first) === null ? "same" : "differs";
    }

    /** Returns the heads of the columns. */
    raftlab.heads = (columns, marked) => columns.map(({ first, last }) => {
        const isMarked = marked.some(index => index >= first && index <= last) && last - first < 1;
        const text = last > first ? `${first}–${last}` : String(first);
        return element("span", { className: isMarked ? "marked" : "" }, text);
    });
}
