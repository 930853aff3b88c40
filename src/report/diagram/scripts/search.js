// Finds lines that contain a text.
{
    const { byId } = raftlab;

    class Search {
        constructor(page) {
            this.page = page;
            this.wanted = "";
            /** The events that match and are shown. */
            this.matches = [];
            this.input = byId("search");
            this.input.addEventListener("input", () => this.update());
            this.input.addEventListener("keydown", event => this.key(event));
        }

        key(event) {
            if (event.key === "Enter") this.go(event.shiftKey ? -1 : 1);
            else if (event.key === "Escape") this.clear();
            else return;
            event.preventDefault();
        }

        clear() {
            this.input.value = "";
            this.input.blur();
            this.update();
        }

        update() {
            this.wanted = this.input.value.toLowerCase();
            this.matches = this.wanted ? this.find() : [];
            this.count();
            this.page.redraw();
        }

        find() {
            const { trace, filters } = this.page;
            this.text ??= trace.text.toLowerCase();
            const [matches, { starts }] = [[], trace];
            const next = from => this.text.indexOf(this.wanted, from);
            let event = 0;
            for (let at = next(0); at >= 0; at = next(starts[event + 1])) {
                while (starts[event + 1] <= at) event++;
                if (filters.shows[event]) matches.push(event);
            }
            return matches;
        }

        count() {
            const place = this.matches.indexOf(this.page.selected) + 1;
            byId("hits").textContent = this.wanted ? `${place ? `${place} of ` : ""}${this.matches.length}` : "";
        }

        /** Selects the next match, or the previous one if `direction` is -1. */
        go(direction) {
            const { matches, page } = this;
            const next = direction > 0
                ? matches.find(event => event > page.selected) ?? matches[0]
                : matches.findLast(event => event < page.selected) ?? matches.at(-1);
            if (next !== undefined) page.select(next);
            this.count();
        }
    }

    raftlab.Search = Search;
}
