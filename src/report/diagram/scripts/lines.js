// Lists the lines of the trace. Only the visible part of the list exists in the document.
{
    const { Group, TESTER, byId, element, lowerBound } = raftlab;

    const HEIGHT = 20;

    class Lines {
        constructor(page) {
            this.page = page;
            this.box = byId("lines");
            this.box.addEventListener("scroll", () => this.draw());
            byId("shown-lines").addEventListener("click", ({ target }) => {
                const row = target.closest("[data-event]");
                if (row) page.jump(() => page.select(Number(row.dataset.event)));
            });
        }

        /** Scrolls so that the selected event is visible. */
        reveal() {
            const { box, page } = this;
            const top = lowerBound(page.filters.shown, page.selected) * HEIGHT;
            const isVisible = top >= box.scrollTop + HEIGHT && top < box.scrollTop + box.clientHeight - 2 * HEIGHT;
            byId("spacer").style.height = `${page.filters.shown.length * HEIGHT}px`;
            if (!isVisible) box.scrollTop = top - box.clientHeight / 2;
        }

        draw() {
            const { box, page } = this;
            const { shown } = page.filters;
            byId("spacer").style.height = `${shown.length * HEIGHT}px`;
            const first = Math.max(0, Math.floor(box.scrollTop / HEIGHT) - 2);
            const events = shown.subarray(first, first + Math.ceil(box.clientHeight / HEIGHT) + 4);
            byId("shown-lines").style.transform = `translateY(${first * HEIGHT}px)`;
            byId("shown-lines").replaceChildren(...[...events].map(event => this.row(event)));
        }

        row(event) {
            const { page } = this;
            const { trace } = page;
            const line = trace.line(event);
            const { topic, term: number, body } = trace.parts(event);
            const time = topic ? raftlab.clock(trace.times[event]) : "";
            const term = number === null ? "" : `T${number}`;
            const who = trace.lanes[event] === TESTER ? "" : trace.name(trace.lanes[event]);
            const point = page.failure?.points.find(({ events }) => events.includes(event));
            const span = (className, ...children) => element("span", { className }, ...children);
            const badge = span("number", ...(point ? [element("i", {}, String(point.number))] : []));
            const head = [badge, span("time", time), span("topic", topic), span("who", who), span("term", term)];
            const properties = { className: this.look(event, point), title: line, role: "listitem" };
            const content = span("text", ...this.highlighted(body));
            return element("div", { ...properties, dataset: { event, topic } }, ...head, content);
        }

        look(event, point) {
            const { page } = this;
            const names = ["row"];
            if (event === page.selected) names.push("selected");
            if (point) names.push("cited");
            if (page.causes && !point && !page.causes.has(event)) names.push("faded");
            if (page.trace.groups[event] === Group.OWN) names.push("own");
            return names.join(" ");
        }

        /** Marks what the search found. */
        highlighted(text) {
            const wanted = this.page.search?.wanted;
            if (!wanted) return [text];
            const parts = [];
            let start = 0;
            const lower = text.toLowerCase();
            for (let at = lower.indexOf(wanted); at >= 0; at = lower.indexOf(wanted, start)) {
                parts.push(text.slice(start, at), element("mark", {}, text.slice(at, at + wanted.length)));
                start = at + wanted.length;
            }
            return [...parts, text.slice(start)];
        }
    }

    raftlab.Lines = Lines;
}
