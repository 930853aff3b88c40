// Shows the statement of the implementation that has caused the selected event.
{
    const { Kind, byId, element } = raftlab;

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
            const { acts = [], stacks = [] } = JSON.parse(text || "{}");
            this.stacks = stacks;
            this.acts = Map.groupBy(acts.filter(act => stacks[act[4]].length), ([time, server]) => `${time} ${server}`);
            byId("statement").hidden = this.acts.size === 0;
        }

        /** Returns the lines behind an event: the statement, and its callers. */
        of(trace, event) {
            const acts = this.acts.get(`${trace.times[event]} ${trace.lanes[event]}`) ?? [];
            const fits = effect => ([, , kind, call]) => kind === effect && (!call || call === trace.calls[event]?.number);
            const act = (EFFECTS[trace.kinds[event]] ?? []).map(effect => acts.find(fits(effect))).find(Boolean);
            return act ? this.stacks[act[4]] : [];
        }

        draw(trace, event) {
            const [first, ...callers] = this.of(trace, event);
            const soft = text => element("span", { className: "soft" }, text);
            if (!first) return byId("statement").replaceChildren(soft("No statement is known for this event."));
            const [place, name, text] = first;
            const from = callers.map(([at, caller]) => `from ${caller}, ${at}`).join(" · ");
            byId("statement").replaceChildren(soft(`${place}, in ${name}`), element("code", {}, text), soft(from));
        }
    }

    raftlab.Sources = Sources;
}
