// Selects the reply at which a leader took a wrong step, and then hides servers.
const { drive, press, settled } = require("./driver");

drive(async tab => {
    await settled(tab);
    const colours = () => tab.evaluate(() => Object.fromEntries([...document.querySelectorAll(".server")].map(row =>
        [row.dataset.server, [...new Set([...row.querySelectorAll(".box:not(.missing)")].map(box => box.className))].join()])));
    const { reply, leader } = await tab.evaluate(() => ({ reply: raftlab.page.selected, leader: raftlab.page.failure.step.lane }));
    await press(tab, "ArrowLeft", "ArrowLeft");
    await tab.click(`.row[data-event="${reply}"]`);
    await settled(tab);
    const found = {
        sentence: await tab.textContent("#sentence"),
        isMarked: await tab.locator(".row.selected.cited .number i").count() === 1,
        statement: await tab.textContent("#statement"),
        leader: await tab.textContent(`.server[data-server="${leader}"] .facts`),
    };

    // In Go, the trace has a command after the messages that carry it.
    found.fadedCommands = await tab.evaluate(() => {
        const { trace, causes, failure } = raftlab.page;
        const isCommand = event => trace.kinds[event] === raftlab.Kind.ACCEPTED && trace.times[event] <= failure.at;
        return [...trace.kinds.keys()].filter(event => isCommand(event) && !causes.has(event)).length;
    });

    const { [leader]: _, ...others } = await colours();
    await press(tab, String(leader));
    found.keepsColours = JSON.stringify(await colours()) === JSON.stringify(others);
    await tab.click(`#filters [data-server="${leader}"]`, { modifiers: ["Shift"] });
    await settled(tab);
    found.alone = await tab.evaluate(() => {
        const { rows, cited } = raftlab.page.diagram.latest;
        return { rows: rows.size, drawsTheReply: cited.length > 0 };
    });
    return found;
});
