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
        }

        /** A follower's row also has variables of its leader. */
        choose(fact) {
            if (!fact) return;
            const row = Number(fact.closest(".server").dataset.server);
            const { fact: name, leader } = fact.dataset;
            this.variable = leader ? { name, server: Number(leader), follower: row } : { name, server: row, follower: null };
            this.page.redraw();
        }

        draw() {
            const panel = byId("code");
            panel.hidden = !this.variable && !this.steps.length;
            const text = this.variable ? this.writes() : this.statements();
            if (text === panel.textContent) return;
            panel.textContent = text;
            const rows = text.split("\n");
            const marked = rows.findIndex(row => row.startsWith(">"));
            panel.scrollTop = panel.scrollHeight * marked / rows.length - panel.clientHeight * 0.8;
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

        statements() {
            const { trace, selected, now } = this.page;
            const server = trace.lanes[selected];
            if (server < 0 || server >= trace.servers) return "Select an event of a server to see its code.";
            const own = this.steps.filter(step => step.server === server && step.began <= now && now <= step.at);
            // One step can end when the next one begins. Only a message belongs to the beginning.
            own.sort((one, other) => one.at - other.at);
            const number = trace.times[selected] === now ? trace.calls[selected]?.number : undefined;
            const isAbout = step => number === (trace.kinds[selected] === Kind.SENT ? step.sent : step.heard);
            const step = own.find(isAbout) ?? own.find(({ sent }) => sent === null) ?? own[0];
            return step?.text ?? "This page only has the code near the failure. To see this step, add to `raftlab replay`:\n"
                + `--code ${clock(now)} --server ${server}`;
        }
    }

    raftlab.Code = Code;
}
