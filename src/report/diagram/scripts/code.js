// Shows the statements that ran for the selected event, or the writes of a variable, beside the lines of the trace.
{
    const { Kind, byId, clock } = raftlab;

    /** Maximum number of writes in the list. */
    const WRITES = 200;

    const TITLES = {
        term: "currentTerm", vote: "votedFor", log: "the length of the log", commit: "commitIndex", applied: "lastApplied",
        next: "nextIndex", match: "matchIndex",
    };

    class Code {
        /** `text` is the embedded list of `StepCode`, and can be empty. */
        constructor(page, text) {
            this.page = page;
            this.steps = JSON.parse(text || "[]");
            /** The variable that the user has clicked, until an event is selected. */
            this.variable = null;
            if (!page.sources.writes.length) return;
            byId("rows").classList.add("has-writes");
            byId("rows").onclick = ({ target }) => this.choose(target.closest("[data-fact]"));
            byId("rows").onkeydown = ({ key, target }) => {
                if (key === "Enter" || key === " ") target.click();
            };
        }

        choose(fact) {
            if (!fact) return;
            const { fact: name, owner, follower } = fact.dataset;
            this.variable = { name, server: Number(owner), follower: follower ? Number(follower) : null };
            this.page.redraw();
        }

        draw() {
            const panel = byId("code");
            panel.hidden = !this.variable && !this.steps.length;
            const text = this.variable ? this.writes() : this.statements();
            // The reader can scroll the panel, until it has another text or another size.
            if (text === panel.textContent && panel.clientHeight === this.height) return;
            panel.textContent = text;
            this.height = panel.clientHeight;
            const rows = text.split("\n");
            const marked = rows.findIndex(row => row.startsWith(">"));
            panel.scrollTop = panel.scrollHeight * (marked + 0.5) / rows.length - this.height * 0.6;
        }

        writes() {
            const { sources, now } = this.page;
            const { name, server, follower } = this.variable;
            const title = `${TITLES[name]}${follower === null ? "" : `[${follower}]`} of S${server} up to ${clock(now)}`;
            const writes = sources.writesOf(this.variable, now);
            if (!writes.length) return `No write to ${title} is known.`;
            const shown = value => value === null ? "none" : name === "vote" ? `S${value}` : value;
            const rows = writes.slice(-WRITES).reverse().map(({ at, values, stack, message }) => {
                const places = stack.slice(0, 2).map(([place, owner]) => `${place} in ${owner}`);
                return `${clock(at)}  ${values.map(shown).join(" -> ")}  ${places.join(", from ")}  ${message}`;
            });
            if (writes.length > WRITES) rows.push("Choose an earlier time to see more.");
            return [`Writes to ${title}, the last one first`, ...rows].join("\n");
        }

        /** Returns the step in which a server handles the message that arrives in an event, or undefined. */
        stepAfter(event) {
            const { trace } = this.page;
            if (trace.departure(event) < 0) return undefined;
            const [time, { number }] = [trace.times[event], trace.calls[event]];
            return this.stepsAt(trace.lanes[event], time).find(({ heard }) => heard === number);
        }

        stepsAt(server, time) {
            const own = this.steps.filter(step => step.server === server && step.began <= time && time <= step.at);
            return own.sort((one, other) => one.at - other.at);
        }

        /** Returns the step of the selection, or undefined. */
        step() {
            const { trace, selected, since, now } = this.page;
            // One step can end when the next one begins. Only a message belongs to the beginning.
            const own = this.stepsAt(trace.lanes[selected], now);
            const number = trace.times[selected] >= since ? trace.calls[selected]?.number : undefined;
            const isAbout = step => number === (trace.kinds[selected] === Kind.SENT ? step.sent : step.heard);
            return own.find(isAbout) ?? own.find(({ sent }) => sent === null) ?? own[0];
        }

        statements() {
            const { trace, selected, now } = this.page;
            const server = trace.lanes[selected];
            if (server < 0 || server >= trace.servers) return "Select an event of a server to see its code.";
            return this.step()?.text ?? "This page only has the code near the failure. To see this step, add to `raftlab replay`:\n"
                + `--code ${clock(now)} --server ${server}`;
        }
    }

    raftlab.Code = Code;
}
