// Shows the statement of the implementation that has caused the selected event.
{
    const { Kind, byId, element, lowerBound } = raftlab;

    /** The effects that can be behind each kind of event, the best first. */
    const EFFECTS = {
        [Kind.SENT]: ["sends"], [Kind.ANSWERED]: ["answers"], [Kind.ARRIVED]: ["turns", "writes"],
        [Kind.RETURNED]: ["turns", "writes"], [Kind.SAVED]: ["saves"], [Kind.APPLIED]: ["applies"],
        [Kind.SNAPSHOT]: ["applies"], [Kind.LEADS]: ["turns"], [Kind.FOLLOWS]: ["turns"], [Kind.ACCEPTED]: ["writes"],
        [Kind.STARTED]: ["restores"],
    };

    class Sources {
        /** `text` is the embedded JSON, and can be empty. */
        constructor(text) {
            const { acts = [], stacks = [], writes = [] } = JSON.parse(text || "{}");
            this.stacks = stacks;
            this.acts = acts.filter(act => stacks[act[4]].length);
            this.times = this.acts.map(([time]) => time);
            this.writes = writes.map(([act, name, follower, values, message]) => {
                const [at, server, , , stack] = acts[act];
                return { at, server, name, follower, values, message, stack: stacks[stack] };
            });
        }

        writesOf({ name, server, follower }, until) {
            const isWanted = write => write.name === name && write.server === server && write.follower === follower;
            return this.writes.filter(write => write.at <= until && isWanted(write));
        }

        /** Returns the lines behind an event, whose step ends at `until`: the statement, and its callers. */
        of(trace, event, until) {
            const [first, end] = [trace.times[event], until + 1].map(time => lowerBound(this.times, time));
            const acts = this.acts.slice(first, end).filter(([, server]) => server === trace.lanes[event]);
            const fits = effect => ([, , kind, call]) => kind === effect && (!call || call === trace.calls[event]?.number);
            const act = (EFFECTS[trace.kinds[event]] ?? []).map(effect => acts.find(fits(effect))).find(Boolean);
            return act ? this.stacks[act[4]] : [];
        }

        draw({ trace, selected, since, now, failure, code }) {
            const own = failure?.locationAt(selected, now);
            const until = trace.times[selected] >= since ? now : trace.times[selected];
            const [first, ...callers] = own ? [[own.place, own.function, own.text]] : this.of(trace, selected, until);
            byId("statement").hidden = !this.acts.length && !failure?.locations.length;
            const soft = text => element("span", { className: "soft" }, text);
            const nothing = code.step() ? "The code of this step is below." : "No statement is known for this event.";
            if (!first) return byId("statement").replaceChildren(soft(nothing));
            const [place, name, text] = first;
            const from = callers.map(([at, caller]) => `from ${caller}, ${at}`).join(" · ");
            byId("statement").replaceChildren(soft(name ? `${place}, in ${name}` : place), element("code", {}, text), soft(own?.says ?? from));
        }
    }

    raftlab.Sources = Sources;
}
