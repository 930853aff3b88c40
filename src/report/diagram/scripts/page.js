// The page: what it shows, which event is selected, and how both change.
{
    const { Trace, Kind, Causes, byId, clock, clamp, lowerBound } = raftlab;

    const SHORTEST = 20;
    const GLIDE = 180;

    class Page {
        constructor(about, trace, sources, steps) {
            Object.assign(this, { about, trace, sources });
            this.histories = raftlab.histories(trace);
            this.shards = new raftlab.Shards(trace);
            this.clientRows = raftlab.clientRows(trace);
            this.colours = raftlab.colours();
            this.failure = about.failure ? new raftlab.Failure(trace, sources, about.failure) : null;
            /** What can have caused the failure or a chosen event. Everything else is faded. Null if nothing is. */
            this.causes = null;
            this.states = null;
            this.filters = new raftlab.Filters(this);
            this.folds = new raftlab.Folds(this);
            // A run without a failure opens at its first election.
            this.selected = this.failure?.opening.event ?? Math.max(0, trace.kinds.indexOf(Kind.LEADS));
            this.now = this.failure?.opening.at ?? trace.times[this.selected] ?? 0;
            this.scale = new raftlab.RealTime(trace);
            [this.from, this.to] = raftlab.periodAround(this);
            if (raftlab.needsShortTime(this)) {
                this.scale = new raftlab.ShortTime(trace, this.filters.shows);
                [this.from, this.to] = raftlab.periodAround(this);
            }
            this.diagram = new raftlab.Diagram(this);
            this.minimap = new raftlab.Minimap(this);
            this.servers = new raftlab.Servers(this);
            this.lines = new raftlab.Lines(this);
            this.code = new raftlab.Code(this, steps);
            this.search = new raftlab.Search(this);
            if (this.failure) this.causes = new Causes(trace, this.failure.events);
        }

        /** Draws everything before the next frame, or only what depends on the visible period. */
        redraw(isWhole = true) {
            this.isStale ||= isWhole;
            this.request ??= requestAnimationFrame(() => this.isStale ? this.draw() : this.drawPeriod());
        }

        drawPeriod() {
            this.request = null;
            this.diagram.draw();
            this.minimap.draw();
        }

        draw() {
            this.folds.draw();
            this.describe();
            byId("stage").style.minHeight = byId("servers").style.minHeight = `${raftlab.leastHeight(this)}px`;
            this.drawPeriod();
            this.isStale = false;
            this.servers.draw();
            this.lines.draw();
        }

        describe() {
            const { trace, selected } = this;
            byId("sentence").textContent = trace.count
                ? `${clock(trace.times[selected])}  ${raftlab.sentence(trace, selected)}` : "The run has no events.";
            this.sources.draw(this);
            this.code.draw();
            byId("scale").hidden = false;
            byId("scale").firstElementChild.textContent = this.scale.isReal ? "Real time" : "Idle time is shortened";
            byId("everything").ariaPressed = String(!this.causes);
            const action = this.causes ? "Show everything" : "Fade what cannot be a cause";
            byId("everything").firstElementChild.textContent = action;
        }

        /** Shows a period. It stays within the run. */
        show(from, to) {
            const { end } = this.scale;
            const margin = Math.max(1_000, (to - from) * 0.2);
            const length = clamp(to - from, SHORTEST, end + 2 * margin);
            const start = clamp(from, -margin, Math.max(-margin, end + margin - length));
            Object.assign(this, { from: start, to: start + length });
            this.redraw(false);
        }

        /** Like `show`, but as a short animation. */
        glide(from, to) {
            const [start, end, began] = [this.from, this.to, performance.now()];
            const isStill = !raftlab.firstView || matchMedia("(prefers-reduced-motion: reduce)").matches;
            const step = now => {
                const part = isStill ? 1 : clamp((now - began) / GLIDE, 0, 1);
                const eased = 1 - (1 - part) ** 3;
                this.show(start + (from - start) * eased, end + (to - end) * eased);
                if (part < 1) this.gliding = requestAnimationFrame(step);
            };
            cancelAnimationFrame(this.gliding);
            step(began);
        }

        zoom(factor, at = this.middle()) {
            if (this.to - this.from >= this.scale.end * 1.2 && factor > 1) return;
            this.show(at - (at - this.from) * factor, at + (this.to - at) * factor);
        }

        /** Returns the position of the chosen instant if it is visible, or else the middle of the visible period. */
        middle() {
            const now = this.scale.of(this.now);
            return now >= this.from && now <= this.to ? now : (this.from + this.to) / 2;
        }

        pan(distance) {
            this.show(this.from + distance, this.to + distance);
        }

        /** Selects an event, and moves so that it is visible. `time` can be that of a statement after it. */
        select(event, time) {
            this.code.variable = null;
            this.selected = clamp(event, 0, this.trace.count - 1);
            const lane = this.trace.lanes[this.selected];
            this.folds.reveal(lane);
            this.diagram.reveal(lane);
            this.choose(time ?? this.trace.times[this.selected]);
        }

        /** Selects an instant, and the last event before it. */
        selectInstant(time) {
            this.selected = this.trace.lastAt(time);
            this.choose(clamp(Math.round(time), 0, this.trace.end));
        }

        choose(time) {
            this.now = time;
            const length = this.to - this.from;
            const position = this.scale.of(time);
            const isVisible = position > this.from + length * 0.03 && position < this.to - length * 0.03;
            if (!isVisible) this.glide(position - length / 2, position + length / 2);
            this.lines.reveal();
            this.search.count();
            this.remember();
            this.redraw();
        }

        /** Stores the instant in the address. Browsers limit how often this is possible. */
        remember() {
            clearTimeout(this.remembering);
            const address = `#t=${(this.now / 1e6).toFixed(6)}`;
            this.remembering = setTimeout(() => history.replaceState(null, "", address), 120);
        }

        /** Selects the instant of the address. Returns whether it names one. */
        recall() {
            const seconds = parseFloat(/[#&]t=([\d.]+)/.exec(location.hash)?.[1]);
            if (Number.isNaN(seconds)) return false;
            const time = Math.round(seconds * 1e6);
            if (time !== this.now) this.selectInstant(time);
            return true;
        }

        /** Selects the next event that is shown, or the previous one if `direction` is -1. */
        step(direction, isWanted = () => true) {
            const { shown } = this.filters;
            let place = lowerBound(shown, this.selected);
            if (direction < 0 || shown[place] === this.selected) place += direction;
            while (shown[place] !== undefined && !isWanted(shown[place])) place += direction;
            if (shown[place] !== undefined) this.select(shown[place]);
        }

        stepHere(direction) {
            const lane = this.trace.lanes[this.selected];
            this.step(direction, event => this.trace.lanes[event] === lane);
        }

        /** Selects the last event before now on the lane below or above. */
        changeServer(direction) {
            const { trace } = this;
            const lanes = [...this.diagram.latest.rows.keys()];
            const place = lanes.indexOf(trace.lanes[this.selected]);
            const lane = lanes[clamp(place + direction, 0, lanes.length - 1)];
            const isBefore = event => trace.lanes[event] === lane && trace.times[event] <= this.now;
            const event = this.filters.shown.findLast(isBefore);
            if (event !== undefined) this.select(event);
        }

        /** Selects the next stage of the selected message, or the previous one. */
        follow(direction) {
            const stages = this.trace.calls[this.selected]?.stages() ?? [];
            const next = stages[stages.indexOf(this.selected) + direction];
            if (next !== undefined) this.select(next);
        }

        showCauses(events) {
            this.causes = new Causes(this.trace, events);
            this.redraw();
        }

        toggleCauses() {
            if (this.causes) this.causes = null;
            else this.causes = new Causes(this.trace, this.failure?.events ?? [this.selected]);
            this.redraw();
        }

        toFailure() {
            if (this.failure) this.goTo(this.failure);
        }

        toOpening() {
            if (this.failure) this.goTo(this.failure.opening);
        }

        goTo({ event, at }) {
            this.select(event, at);
            this.glide(...raftlab.periodAround(this));
        }

        filtered() {
            if (!this.scale.isReal) this.rescale(false);
            this.search.update();
            this.lines.reveal();
        }

        toggleScale() {
            this.rescale(!this.scale.isReal);
        }

        /** Shortens idle time, or shows real time. The same period stays visible. */
        rescale(isReal) {
            cancelAnimationFrame(this.gliding);
            // The margins around the run have other units in the other scale.
            const kept = time => isReal === this.scale.isReal ? time : clamp(time, 0, this.trace.end);
            const period = [this.from, this.to].map(position => kept(this.scale.time(position)));
            this.scale = isReal ? new raftlab.RealTime(this.trace) : new raftlab.ShortTime(this.trace, this.filters.shows);
            this.show(...period.map(time => this.scale.of(time)));
            this.redraw();
        }

        toggleTheme() {
            const { style } = document.documentElement;
            const preferred = matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light";
            style.colorScheme = (style.colorScheme || preferred) === "dark" ? "light" : "dark";
            this.recolour();
        }

        recolour() {
            this.colours = raftlab.colours();
            this.redraw();
        }

        listen() {
            raftlab.listenForKeys(this);
            raftlab.listenForExports(this);
            const steps = {
                previous: () => this.step(-1), next: () => this.step(1), "next-here": () => this.stepHere(1),
                follow: () => this.follow(1),
            };
            for (const button of document.querySelectorAll("[data-step]")) button.onclick = steps[button.dataset.step];
            byId("everything").onclick = () => this.toggleCauses();
            byId("to-failure").onclick = () => this.toFailure();
            byId("scale").onclick = () => this.toggleScale();
            byId("theme").onclick = () => this.toggleTheme();
            byId("help").onclick = () => byId("keys").showModal();
            addEventListener("hashchange", () => this.recall());
            matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.recolour());
            // Drawing at once avoids a stretched picture.
            new ResizeObserver(() => byId("stage").clientWidth > 0 && this.draw()).observe(byId("stage"));
        }
    }

    function introduce({ test, title, seed, outcome, command }) {
        document.title = [test, seed, outcome].filter(Boolean).join(" ");
        byId("test").textContent = test;
        byId("outcome").textContent = outcome;
        byId("outcome").className = outcome === "passed" ? "passed" : "failed";
        byId("about-run").textContent = [title, seed && `seed ${seed}`].filter(Boolean).join(" · ");
        byId("command").textContent = command ?? "";
    }

    /** Waits until the page has room. In a student's feedback, it can be in a section that is still closed. */
    function hasRoom() {
        const stage = byId("stage");
        return new Promise(resolve => {
            if (stage.clientWidth > 0) return resolve();
            const observer = new ResizeObserver(() => {
                if (stage.clientWidth === 0) return;
                observer.disconnect();
                // Drawing changes sizes, which browsers report as an error within an observer.
                setTimeout(resolve);
            });
            observer.observe(stage);
        });
    }

    async function open() {
        const about = JSON.parse(byId("about").textContent);
        introduce(about);
        const [text, records, sources, steps] = await Promise.all(["trace", "records", "sources", "steps"].map(raftlab.embedded));
        await hasRoom();
        const page = new Page(about, new Trace(text, JSON.parse(records)), new raftlab.Sources(sources), steps);
        raftlab.page = page;
        if (page.failure) raftlab.showFailure(page);
        page.listen();
        page.recall();
        // The first drawing decides how much room the lines have.
        page.draw();
        page.lines.reveal();
        page.lines.draw();
        page.diagram.reveal(page.trace.lanes[page.selected]);
        raftlab.firstView = performance.now();
        // The states take longer, so the diagram appears before them.
        await new Promise(resolve => setTimeout(resolve));
        page.states = raftlab.states(page.trace, await raftlab.embedded("states"));
        page.histories = raftlab.histories(page.trace, page.states);
        page.draw();
        raftlab.ready = true;
    }

    open().catch(error => {
        byId("notice").hidden = false;
        byId("notice").textContent = `This run cannot be shown: ${error.message}`;
        throw error;
    });
}
