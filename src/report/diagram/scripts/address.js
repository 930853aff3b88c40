// Keeps the selection and the zoom in the address, so that Back, Forward and a reload return to them.
{
    /** Browsers limit how often a page can change its address, so small moves wait for this many milliseconds. */
    const PAUSE = 120;

    class Address {
        constructor(page) {
            this.page = page;
            this.pending = undefined;
            addEventListener("popstate", () => this.recall());
        }

        /** The period is stored as time, because positions depend on the filters. */
        text() {
            const { selected, now, scale, from, to, destination } = this.page;
            const [start, end] = (destination ?? [from, to]).map(position => (scale.time(position) / 1e6).toFixed(9));
            return `#t=${(now / 1e6).toFixed(6)}&event=${selected}&from=${start}&to=${end}&idle=${scale.isReal ? "real" : "short"}`;
        }

        /** Replaces the current entry of the browser's history soon. */
        update() {
            clearTimeout(this.pending);
            this.pending = setTimeout(() => store("replaceState", this.text()), PAUSE);
        }

        /** Performs a move after which Back returns to the current place. */
        jump(move) {
            const before = this.text();
            move();
            if (this.text() === before) return;
            store("replaceState", before);
            store("pushState", this.text());
        }

        /** Goes to the place in the address. A link can name only an instant, as in `#t=1.5`. */
        recall() {
            clearTimeout(this.pending);
            const { page } = this;
            const values = new URLSearchParams(location.hash.slice(1));
            const [seconds, event, from, to] = ["t", "event", "from", "to"].map(name => parseFloat(values.get(name)));
            if (!Number.isFinite(seconds)) return;
            const time = Math.round(seconds * 1e6);
            if (Number.isInteger(event)) page.select(event, time);
            else page.selectInstant(time);
            if (!(from < to)) return;
            page.rescale(values.get("idle") !== "short");
            page.show(page.scale.of(from * 1e6), page.scale.of(to * 1e6));
        }
    }

    function store(method, address) {
        try {
            history[method](null, "", address);
        } catch (error) {
            // A diagram inside a student's feedback has no address of its own.
            if (error.name !== "SecurityError") throw error;
        }
    }

    raftlab.Address = Address;
}
