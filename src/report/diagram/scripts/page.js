// The page: what it shows, which event is selected, and how both change.
{
    const { Trace, Kind, Causes, byId, clock, clamp, lowerBound } = raftlab;

    const SHORTEST = 20;
    const GLIDE = 180;
    /** Two lines of variables and a log need this height. Starting with less would cost another drawing. */
    const USUAL_SERVER = 56;

    class Page {
        constructor(about, trace, sources, steps) {
            Object.assign(this, { about, trace, sources });
            this.histories = raftlab.histories(trace);
            this.shards = new raftlab.Shards(trace);
            this.clientRows = raftlab.clientRows(trace);
            this.colours = raftlab.colours();
            this.failure = about.failure ? new raftlab.Failure(trace, about.failure) : null;
            /** What can have caused the failure or a chosen event. Everything else is faded. Null if nothing is. */
            this.causes = null;
            this.states = null;
            this.filters = new raftlab.Filters(this);
            this.folds = new raftlab.Folds(this);
            // A run without a failure opens at its first election.
            this.selected = this.failure?.opening.event ?? Math.max(0, trace.kinds.indexOf(Kind.LEADS));
            this.now = this.failure?.opening.at ?? trace.times[this.selected] ?? 0;
            /** The beginning of the selected step, which ends at `now`. The panel shows the values before and after it. */
            this.since = this.failure?.step?.from ?? this.now;
            /** The selection from which the user has moved to other servers. */
            this.anchor = null;
            /** The period at which an animation will end. */
            this.destination = null;
            /** The height that the variables of a server need. */
            this.serverHeight = USUAL_SERVER;
            this.address = new raftlab.Address(this);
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
            if (this.failure) this.causes = new Causes(trace, this.failure.effectsToExplain());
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
            if (this.servers.neededHeight() <= this.serverHeight) return;
            this.serverHeight = this.servers.neededHeight();
            this.draw();
            this.diagram.reveal(this.trace.lanes[this.selected]);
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
            this.address.update();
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
                this.destination = part < 1 ? [from, to] : null;
                if (part < 1) this.gliding = requestAnimationFrame(step);
            };
            this.stopGliding();
            step(began);
        }

        stopGliding() {
            cancelAnimationFrame(this.gliding);
            this.destination = null;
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
            const [from, to] = this.stepOf(this.selected);
            if (time === undefined || time === to) this.choose(to, from);
            else this.choose(time, time);
        }

        /** Returns the period of an event's step. In Go, computation takes time, so the effects of a message come after it. */
        stepOf(event) {
            const { step } = this.failure ?? {};
            if (step?.events.includes(event)) return [step.from, Math.max(step.at, this.trace.times[event])];
            const time = this.trace.times[event];
            return [time, this.code.stepAfter(event)?.at ?? time];
        }

        /** Selects an instant, and the last event before it. */
        selectInstant(time) {
            const instant = clamp(Math.round(time), 0, this.trace.end);
            this.selected = this.trace.lastAt(instant);
            this.choose(instant, instant);
        }

        /** Performs a move that the browser's Back takes back. Small steps and zooming would flood its history. */
        jump(move) {
            this.address.jump(move);
        }

        choose(time, since) {
            Object.assign(this, { now: time, since, anchor: null });
            const length = this.to - this.from;
            const position = this.scale.of(time);
            const isVisible = position > this.from + length * 0.03 && position < this.to - length * 0.03;
            if (!isVisible) this.glide(position - length / 2, position + length / 2);
            this.lines.reveal();
            this.search.count();
            this.address.update();
            this.redraw();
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

        /** Selects an event on the lane below or above: the last one before the instant at which these moves began. */
        changeServer(direction) {
            const { trace, filters: { shown } } = this;
            const anchor = this.anchor ?? { event: this.selected, time: this.now };
            const lanes = [...this.diagram.latest.rows.keys()];
            const place = lanes.indexOf(trace.lanes[this.selected]);
            const lane = lanes[clamp(place + direction, 0, lanes.length - 1)];
            const isOnLane = event => trace.lanes[event] === lane;
            const event = shown.findLast(each => isOnLane(each) && trace.times[each] <= anchor.time) ?? shown.find(isOnLane);
            if (isOnLane(anchor.event)) this.select(anchor.event, anchor.time);
            else if (event !== undefined) this.select(event);
            this.anchor = anchor;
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
            else this.causes = new Causes(this.trace, this.failure?.effectsToExplain() ?? [this.selected]);
            this.redraw();
        }

        toFailure() {
            if (this.failure) this.goTo(this.failure);
        }

        toOpening() {
            if (this.failure) this.goTo(this.failure.opening);
        }

        goTo({ event, at }) {
            this.jump(() => {
                this.select(event, at);
                this.glide(...raftlab.periodAround(this));
            });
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
            this.stopGliding();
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
            matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.recolour());
            // Drawing at once avoids a stretched picture.
            new ResizeObserver(() => {
                const [{ clientWidth, clientHeight }, drawn] = [byId("diagram"), this.diagram.latest];
                if (clientWidth > 0 && (clientWidth !== drawn?.width || clientHeight !== drawn?.height)) this.draw();
            }).observe(byId("stage"));
        }
    }

    function introduce({ test, title, seed, verdict, command }) {
        document.title = [test, seed, verdict.words].filter(Boolean).join(" ");
        byId("test").textContent = test;
        byId("outcome").textContent = verdict.words;
        byId("outcome").className = verdict.kind;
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
        // The browser unpacks the states while the page draws its first view.
        const states = raftlab.embedded("states");
        await hasRoom();
        const page = new Page(about, new Trace(text, JSON.parse(records)), new raftlab.Sources(sources), steps);
        raftlab.page = page;
        if (page.failure) raftlab.showFailure(page);
        page.listen();
        page.address.recall();
        // The first drawing decides how much room the lines have.
        page.draw();
        page.lines.reveal();
        page.lines.draw();
        page.diagram.reveal(page.trace.lanes[page.selected]);
        raftlab.firstView = performance.now();
        // The states take longer, so the diagram appears before them.
        await new Promise(resolve => setTimeout(resolve));
        page.states = new raftlab.States(page.trace.servers, await states);
        page.histories = raftlab.histories(page.trace, page.states);
        page.draw();
        page.lines.reveal();
        raftlab.ready = true;
    }

    open().catch(error => {
        byId("notice").hidden = false;
        byId("notice").textContent = `This run cannot be shown: ${error.message}`;
        throw error;
    });
}
