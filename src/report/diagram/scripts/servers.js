// Shows the state of every server at the chosen instant, beside its row of the diagram.
{
    const { byId, element, clock, layout } = raftlab;

    /** A lower row only has room for one line of facts. */
    const ROOMY = 64;

    const span = (className, ...children) => element("span", { className }, ...children);

    /** Shows a value. An old value is crossed out. */
    function fact(name, value, { title = "", old = value, leader = "" } = {}) {
        const properties = { className: "fact", title, dataset: { fact: name, leader } };
        const before = old === value ? [] : [element("s", {}, String(old)), " "];
        return element("span", properties, `${name} `, ...before, element("b", {}, String(value)));
    }

    const voteOf = ({ vote, unknown }) => unknown?.includes("vote") ? "unknown" : vote === null ? "–" : `S${vote}`;
    const commitOf = ({ commit, unknown }) => unknown?.includes("commit") ? "unknown" : commit;

    class Servers {
        constructor(page) {
            this.page = page;
            this.input = byId("instant");
            this.input.onchange = () => this.jump();
        }

        /** Selects the instant that the user entered. */
        jump() {
            const seconds = parseFloat(this.input.value);
            if (seconds >= 0) this.page.selectInstant(Math.round(seconds * 1e6));
            this.input.blur();
        }

        draw() {
            const { page } = this;
            if (document.activeElement !== this.input) this.input.value = clock(page.now);
            if (!page.states) return;
            const { isDerived } = page.states;
            const derived = page.states.derived.filter(server => page.shards.hasRaft(server));
            const whose = isDerived ? "" : `${derived.map(server => page.trace.name(server)).join(", ")}: `;
            byId("source").textContent = derived.length ? `${whose}derived from the messages` : "";
            const rows = [...layout(page, byId("diagram").clientHeight)].filter(([lane]) => lane < page.trace.servers);
            const servers = rows.map(([server, row]) => this.snapshot(server, row));
            const marked = page.failure?.isShown(page.now) ? page.failure.indices : [];
            // Each group has its own indices, so only the logs of one fit below the same heads.
            const { gids } = page.shards;
            const chosen = gids[page.trace.lanes[page.selected]] ?? gids[page.trace.calls[page.selected]?.to];
            for (const each of servers) each.hasLog = gids[each.server] === chosen;
            const { columns, leader } = raftlab.columns(servers.filter(({ hasLog }) => hasLog), marked, byId("rows").clientWidth);
            byId("servers").style.setProperty("--columns", raftlab.template(columns));
            byId("indices").style.top = `${servers[0]?.row.top ?? raftlab.AXIS}px`;
            byId("indices").replaceChildren(...raftlab.heads(columns, marked));
            byId("rows").replaceChildren(...servers.map(server => this.row(server, columns, leader)));
        }

        /** Returns what is known about a server at the chosen instant and just before it. */
        snapshot(server, row) {
            const { states, histories, now } = this.page;
            const [state, before] = [states.at(server, now), states.before(server, now)];
            const reported = histories[server].periods.findLast(({ from }) => from <= now)?.role ?? "not started";
            const isDown = !["follower", "candidate", "leader"].includes(reported);
            if (!this.page.shards.hasRaft(server)) return { server, row, isDown, role: isDown ? reported : "no Raft" };
            return { server, row, state, before, isDown, role: reported };
        }

        row(each, columns, leader) {
            const { server, row, state, isDown } = each;
            const isInvolved = this.page.failure?.isAbout(server, this.page.now);
            const className = ["server", isDown && "down", isInvolved && "involved", row.height < ROOMY && "tight"].filter(Boolean).join(" ");
            const result = element("div", { className, dataset: { server } }, this.facts(each));
            Object.assign(result.style, { top: `${row.top}px`, height: `${row.height}px` });
            if (state && each.hasLog) result.append(...this.log(each, columns, leader));
            return result;
        }

        facts({ server, state, before, role }) {
            const head = element("div", { className: "facts" }, element("b", { className: "name" }, `S${server}`));
            const group = this.page.shards.nameOf(server);
            if (group) head.append(span("soft", group));
            head.append(span(`role ${role.replace(" ", "-")}`, role));
            const members = this.page.histories[server].members.findLast(({ from }) => from <= this.page.now);
            if (members) head.append(element("span", { className: "soft", title: `voters ${members.voters}` }, members.rank));
            if (!state) return head;
            const { term, applied } = state;
            // At the failure, changes are often the point.
            const old = this.page.failure?.isAbout(server, this.page.now) && before ? before : state;
            head.append(fact("term", term, { old: old.term }), fact("vote", voteOf(state), { old: voteOf(old) }));
            head.append(fact("commit", commitOf(state), { old: commitOf(old) }), fact("applied", applied));
            head.append(...this.progress(server));
            return head;
        }

        /** Returns what the latest leader of its cluster knows about a follower. */
        progress(server) {
            const { states, now } = this.page;
            const all = states.of.map((_, leader) => ({ ...states.at(leader, now), leader }));
            const leaders = all.filter(({ role, match }) => role === "leader" && match?.[server] != null);
            const latest = leaders.sort((a, b) => b.term - a.term)[0];
            if (!latest || latest.leader === server) return [];
            const title = `As S${latest.leader}, the leader of term ${latest.term}, knows it`;
            const about = { title, leader: latest.leader };
            const next = latest.next ? [fact("next", latest.next[server], about)] : [];
            return [...next, fact("match", latest.match[server], about)];
        }

        log({ state, before }, columns, leader) {
            // Messages that raftlab cannot read do not reveal entries either.
            const isUnknown = state.unknown?.includes("log") || !state.last && state.applied > 0;
            const none = span("empty", isUnknown ? "log unknown" : "empty log");
            const boxes = state.last && !isUnknown ? raftlab.boxes(columns, state, before, leader) : [none];
            const removed = raftlab.removed(state, before);
            const text = removed && `removes ${raftlab.entryRange(removed)} of term ${removed.term}`;
            const log = element("div", { className: "log", dataset: { fact: "log" } }, ...boxes);
            return text ? [log, element("div", { className: "removed" }, text)] : [log];
        }
    }

    raftlab.Servers = Servers;
}
