// The keyboard.
{
    const { byId, element } = raftlab;

    /** All keys with what they do. `shown` is the text of the help, if it differs from the key. */
    const KEYS = [
        { keys: ["ArrowRight"], shown: "→", help: "next event", run: page => page.step(1) },
        { keys: ["ArrowLeft"], shown: "←", help: "previous event", run: page => page.step(-1) },
        { keys: ["Shift+ArrowRight"], shown: "Shift →", help: "next event here", run: page => page.stepHere(1) },
        { keys: ["Shift+ArrowLeft"], shown: "Shift ←", help: "previous event here", run: page => page.stepHere(-1) },
        { keys: ["ArrowDown"], shown: "↓", help: "server below", run: page => page.changeServer(1) },
        { keys: ["ArrowUp"], shown: "↑", help: "server above", run: page => page.changeServer(-1) },
        { keys: ["m"], help: "follow this message", run: page => page.follow(1) },
        { keys: ["M"], shown: "Shift M", help: "follow this message back", run: page => page.follow(-1) },
        { keys: ["e"], help: "show everything, or fade what cannot be a cause", run: page => page.toggleCauses() },
        { keys: ["c"], help: "show what can have caused this event", run: page => page.showCauses([page.selected]) },
        { keys: ["f"], help: "go to the failure", run: page => page.toFailure() },
        { keys: ["F"], shown: "Shift F", help: "go to the first wrong step", run: page => page.toOpening() },
        { keys: ["+", "="], shown: "+", help: "zoom in", run: page => page.zoom(0.6) },
        { keys: ["-"], shown: "−", help: "zoom out", run: page => page.zoom(1 / 0.6) },
        { keys: ["a"], help: "move left", run: page => page.pan(-0.25 * (page.to - page.from)) },
        { keys: ["d"], help: "move right", run: page => page.pan(0.25 * (page.to - page.from)) },
        { keys: ["s"], help: "shorten idle time, or show real time", run: page => page.toggleScale() },
        { keys: ["w"], help: "whole run", run: page => page.jump(() => page.glide(0, page.scale.end)) },
        { keys: ["/"], help: "search", run: () => byId("search").select() },
        { keys: ["n", "Enter"], help: "next match", run: page => page.search.go(1) },
        { keys: ["N", "Shift+Enter"], shown: "Shift N", help: "previous match", run: page => page.search.go(-1) },
        {
            keys: [..."0123456789"], shown: "0–9", help: "show or hide a server",
            run: (page, key) => page.filters.toggleServer(Number(key)),
        },
        { keys: ["x"], help: "remove all filters", run: page => page.filters.clear() },
        { keys: ["t"], help: "light or dark", run: page => page.toggleTheme() },
        { keys: ["?"], help: "these keys", run: () => byId("keys").showModal() },
    ];

    const ACTIONS = new Map(KEYS.flatMap(({ keys, run }) => keys.map(key => [key, run])));

    raftlab.listenForKeys = page => {
        const entries = KEYS.flatMap(({ keys, shown, help }) => [
            element("dt", {}, element("kbd", {}, shown ?? keys[0].toUpperCase())), element("dd", {}, help),
        ]);
        byId("key-list").replaceChildren(...entries);
        document.addEventListener("keydown", event => press(page, event));
    };

    function press(page, event) {
        const isTyping = event.target.matches("input") || document.querySelector("dialog[open]");
        if (event.key === "Escape") byId("export").open = false;
        const pressesButton = event.key === "Enter" && event.target.matches("button, summary, [role=button]");
        if (isTyping || pressesButton || event.ctrlKey || event.metaKey || event.altKey) return;
        const isArrow = event.key.startsWith("Arrow");
        const run = ACTIONS.get((isArrow || event.key === "Enter") && event.shiftKey ? `Shift+${event.key}` : event.key);
        if (!run) return;
        event.preventDefault();
        run(page, event.key);
    }
}
