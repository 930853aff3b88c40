// Shows the state of every server at the chosen instant, beside its row of the diagram.
{
    const { byId, element, clock, layout } = raftlab;

    /** A lower row has a smaller log. */
    const ROOMY = 80;

    /** Microseconds in each unit that the user can type. A number alone means seconds, as in the trace. */
    const UNITS = { "": 1e6, s: 1e6, ms: 1e3, us: 1, µs: 1 };

    const span = (className, ...children) => element("span", { className }, ...children);

    /** Returns the value of a variable as text. */
    function valueOf(state, name) {
        if (state.unknown.includes(name) || (name === "term" && state.term === null)) return "unknown";
        if (name === "vote") return state.vote === null ? "–" : `S${state.vote}`;
        return String(state[name]);
    }

    class Servers {
        constructor(page) {
            this.page = page;
            this.input = byId("instant");
            this.input.oninput = () => this.input.setCustomValidity("");
            this.input.onblur = () => page.redraw();
            this.input.onkeydown = ({ key }) => {
                if (key === "Enter") this.jump();
                else if (key === "Escape") this.input.blur();
            };
        }

        /** Selects the instant that the user entered. */
        jump() {
            const { input, page } = this;
            const [, number, unit] = /^\s*(\d+\.?\d*|\.\d+)\s*(s|ms|us|µs|)\s*$/.exec(input.value) ?? [];
            const time = number * UNITS[unit];
            const advice = `Type a time from 0 to ${page.trace.end / 1e6} s, such as 0.25 or 250ms.`;
            input.setCustomValidity(Math.round(time) <= page.trace.end ? "" : advice);
            if (!input.reportValidity()) return;
            page.jump(() => page.selectInstant(time));
            input.blur();
        }

        draw() {
            const { page } = this;
            if (document.activeElement !== this.input) {
                this.input.value = clock(page.now);
                this.input.setCustomValidity("");
            }
            if (!page.states) return;
            byId("source").textContent = page.states.isKnown ? "" : "unknown: this page only has the stored trace";
            const rows = layout(page, byId("diagram").clientHeight);
            const all = page.states.of.map((_, server) => this.snapshot(server, rows.get(server)));
            const marked = page.failure?.isShown(page.now) ? page.failure.indices : [];
            // Each group has its own indices, so only the logs of one fit below the same heads.
            const { gids } = page.shards;
            const chosen = gids[page.trace.lanes[page.selected]] ?? gids[page.trace.calls[page.selected]?.to];
            for (const each of all) each.hasLog = each.state && gids[each.server] === chosen;
            const withLog = all.filter(({ hasLog, state }) => hasLog && !state.unknown.includes("log"));
            const columns = raftlab.columns(withLog.filter(({ row }) => row), marked, byId("rows").clientWidth);
            // Hiding a server must not change which entries differ from the leader's.
            const leader = raftlab.referenceLog(withLog.map(({ state }) => state));
            const servers = all.filter(({ row }) => row);
            byId("servers").style.setProperty("--columns", raftlab.template(columns));
            byId("indices").style.top = `${servers[0]?.row.top ?? raftlab.AXIS}px`;
            byId("indices").replaceChildren(...raftlab.heads(columns, marked));
            this.replaceRows(servers.map(server => this.row(server, all, columns, leader)));
        }

        /** The keyboard's focus stays on the same variable. */
        replaceRows(rows) {
            const keyOf = ({ dataset }) => [dataset.fact, dataset.owner, dataset.follower].join();
            const focused = document.activeElement.matches("[data-fact]") && keyOf(document.activeElement);
            byId("rows").replaceChildren(...rows);
            if (focused) [...byId("rows").querySelectorAll("[data-fact]")].find(fact => keyOf(fact) === focused)?.focus();
        }

        /** Returns the height of the tallest row's content if that does not fit, or else 0. No value may be cut off. */
        neededHeight() {
            const heightOf = row => [...row.children].reduce((sum, child) => sum + child.offsetHeight + 2, 2);
            return Math.max(0, ...[...byId("rows").children].filter(row => heightOf(row) > row.offsetHeight + 1).map(heightOf));
        }

        /** Returns what is known about a server at the chosen instant and before it. A hidden server has no `row`. */
        snapshot(server, row) {
            const { states, histories, trace, selected, failure, since, now } = this.page;
            let role = histories[server].periods.findLast(({ from }) => from <= now)?.role ?? "not started";
            const isDown = !["follower", "candidate", "leader"].includes(role);
            if (!this.page.shards.hasRaft(server)) return { server, row, isDown, role: isDown ? role : "no Raft" };
            if (role === "follower" && !states.hasCandidates) role = "follower or candidate";
            const isSelected = trace.lanes[selected] === server;
            const [state, before] = [states.at(server, now), states.before(server, isSelected ? since : now)];
            const old = (isSelected || failure?.isAbout(server, now)) && before ? before : state;
            return { server, row, state, before, old, isDown, role };
        }

        row(each, all, columns, leader) {
            const { server, row, isDown } = each;
            const isInvolved = this.page.failure?.isAbout(server, this.page.now);
            const className = ["server", isDown && "down", isInvolved && "involved", row.height < ROOMY && "tight"].filter(Boolean).join(" ");
            const result = element("div", { className, dataset: { server } }, this.facts(each, all));
            Object.assign(result.style, { top: `${row.top}px`, height: `${row.height}px` });
            if (each.hasLog) result.append(...this.log(each, columns, leader));
            return result;
        }

        /** Lets the user select a variable, if the page knows its writes. */
        selectable(node, dataset) {
            Object.assign(node.dataset, dataset);
            return this.page.sources.writes.length ? Object.assign(node, { tabIndex: 0, role: "button" }) : node;
        }

        /** Shows a value, and the one before it if that differs. */
        fact(label, [old, value], dataset) {
            const before = old === value ? [] : [element("s", {}, old), " → "];
            return this.selectable(span("fact", `${label} `, ...before, element("b", {}, value)), dataset);
        }

        facts(each, all) {
            const { server, state, old, role } = each;
            const head = element("div", { className: "facts" }, element("b", { className: "name" }, `S${server}`));
            const group = this.page.shards.nameOf(server);
            if (group) head.append(span("soft", group));
            head.append(span(`role ${role.replaceAll(" ", "-")}`, role));
            const members = this.page.histories[server].members.findLast(({ from }) => from <= this.page.now);
            if (members) head.append(element("span", { className: "soft", title: `voters ${members.voters}` }, members.rank));
            if (!state) return head;
            for (const name of ["term", "vote", "commit", "applied"]) {
                head.append(this.fact(name, [old, state].map(one => valueOf(one, name)), { fact: name, owner: server }));
            }
            head.append(...this.progressOfFollower(each, all), ...this.changedProgress(each));
            return head;
        }

        /** Returns what a leader knows about a follower. If several servers lead, this is the selected or the latest one. */
        progressOfFollower({ server }, all) {
            const selected = this.page.trace.lanes[this.page.selected];
            const leaders = all.filter(({ state }) => state?.role === "leader" && Number.isInteger(state.match?.[server]));
            const leader = leaders.find(each => each.server === selected) ?? leaders.sort((a, b) => b.state.term - a.state.term)[0];
            if (!leader || leader.server === server) return [];
            const title = `As S${leader.server}, the leader of term ${leader.state.term}, knows it`;
            return ["next", "match"].map(name => Object.assign(this.progress(name, name, leader, server), { title }));
        }

        /** A leader's row repeats what its step has changed, because the follower's row can be hidden. */
        changedProgress(leader) {
            const { server, state, old } = leader;
            if (!old.match || !state.match) return [];
            return ["next", "match"].flatMap(name => {
                const followers = [...state[name].keys()].filter(one => one !== server && old[name][one] !== state[name][one]);
                return followers.map(follower => this.progress(`${name}[S${follower}]`, name, leader, follower));
            });
        }

        progress(label, name, { server, state, old }, follower) {
            const values = [old[name]?.[follower] ?? state[name][follower], state[name][follower]];
            return this.fact(label, values.map(String), { fact: name, owner: server, follower });
        }

        log({ server, state, before }, columns, leader) {
            const isUnknown = state.unknown.includes("log");
            const none = span("empty", isUnknown ? "log unknown" : "empty log");
            const boxes = state.last && !isUnknown ? raftlab.boxes(columns, state, before, leader) : [none];
            const removed = raftlab.removed(state, before);
            const text = removed && `removes ${raftlab.entryRange(removed)} of term ${removed.term}`;
            const log = this.selectable(element("div", { className: "log" }, ...boxes), { fact: "log", owner: server });
            return text ? [log, element("div", { className: "removed" }, text)] : [log];
        }
    }

    raftlab.Servers = Servers;
}
