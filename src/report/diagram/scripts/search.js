// Finds the events whose line, or whose sentence on the page, contains a text.
{
    const { byId } = raftlab;

    class Search {
        constructor(page) {
            this.page = page;
            this.wanted = "";
            /** The events that match and are shown. */
            this.matches = [];
            /** The number of matches that the filters hide. */
            this.hidden = 0;
            this.input = byId("search");
            this.input.addEventListener("input", () => this.update());
            this.input.addEventListener("keydown", event => this.key(event));
        }

        /** Both keys leave the box, so that the page's other keys work again. The search stays. */
        key(event) {
            if (event.key !== "Enter" && event.key !== "Escape") return;
            event.preventDefault();
            event.stopPropagation();
            byId("diagram").focus({ preventScroll: true });
            if (event.key === "Enter") this.go(event.shiftKey ? -1 : 1);
        }

        update() {
            this.wanted = this.input.value.toLowerCase();
            const all = this.wanted ? this.find() : [];
            this.matches = all.filter(event => this.page.filters.shows[event]);
            this.hidden = all.length - this.matches.length;
            this.count();
            this.page.redraw();
        }

        find() {
            const { trace } = this.page;
            const textOf = (_, event) => `${trace.line(event)}\n${raftlab.sentence(trace, event)}`.toLowerCase();
            this.texts ??= Array.from({ length: trace.count }, textOf);
            const callouts = new Map(this.page.failure?.points.map(point => [point.event, raftlab.callout(this.page, point)]));
            const matches = [];
            this.texts.forEach((text, event) => {
                if (text.includes(this.wanted) || callouts.get(event)?.toLowerCase().includes(this.wanted)) matches.push(event);
            });
            return matches;
        }

        count() {
            const place = this.matches.indexOf(this.page.selected) + 1;
            const hidden = this.hidden ? `, and ${this.hidden} hidden by filters` : "";
            byId("hits").textContent = this.wanted ? `${place ? `${place} of ` : ""}${this.matches.length}${hidden}` : "";
        }

        /** Selects the next match, or the previous one if `direction` is -1. */
        go(direction) {
            const { matches, page } = this;
            const next = direction > 0
                ? matches.find(event => event > page.selected) ?? matches[0]
                : matches.findLast(event => event < page.selected) ?? matches.at(-1);
            if (next === undefined) return;
            page.jump(() => {
                const position = page.scale.events[next];
                const isVisible = position > page.from && position < page.to;
                page.select(next);
                // A zoom that suits the last place can show nothing but the match here.
                if (!isVisible) page.glide(...raftlab.periodAround(page, null));
            });
        }
    }

    raftlab.Search = Search;
}
