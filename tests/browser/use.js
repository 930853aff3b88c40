// Uses the keys, the mouse, the search and the browser's history on any diagram. `broken` names what did not work.
const { drive, enter, press, settled } = require("./driver");

/** Returns what the page shows when it opens. */
function firstScreen() {
    const { page, byId } = raftlab;
    return {
        rule: page.about.failure?.rule ?? null,
        headline: byId("headline").textContent,
        verdict: byId("outcome").textContent,
        evidence: byId("evidence").textContent,
        at: page.now,
        hasStates: page.states.isKnown,
        source: byId("source").textContent,
        variables: document.querySelectorAll(".fact, .box:not(dt .box)").length,
        points: page.failure?.points.length,
        location: byId("location")?.textContent,
        statement: byId("statement").textContent,
        code: byId("code").textContent,
        folded: page.folds.groups.filter(servers => page.folds.isFolded(servers)).length,
        shardRows: page.folds.shards(),
        owners: page.shards.periods.map(periods => periods.map(({ gid }) => gid)),
    };
}

function firstChecks() {
    const { page, byId } = raftlab;
    const frame = page.diagram.latest;
    const place = frame.x(page.now);
    const roleOf = ({ dataset }) => page.histories[dataset.server].periods.findLast(({ from }) => from <= page.now)?.role;
    const panels = [...document.querySelectorAll(".server")];
    return {
        opensAtFirstStep: page.now === (page.about.failure?.locations[0]?.at_us ?? page.failure?.at),
        showsFirstStep: place > frame.left && place < frame.width,
        fadesOthers: page.causes !== null,
        rowsFit: [...frame.rows.values()].every(({ top, height }) => top + height < frame.height + 1),
        rolesAgree: panels.every(panel => (roleOf(panel) === "candidate") === Boolean(panel.querySelector(".candidate"))),
        codeIsText: byId("code").childElementCount === 0,
    };
}

/** Whether the headline, each variable and the marked line of the code lie within their boxes. */
function nothingIsCutOff() {
    const isInside = (inner, outer) => {
        const [a, b] = [inner, outer].map(node => node.getBoundingClientRect());
        return a.width > 0 && a.left >= b.left - 1 && a.right <= b.right + 1 && a.top >= b.top - 1 && a.bottom <= b.bottom + 1;
    };
    const code = raftlab.byId("code");
    const start = code.textContent.search(/^>/m);
    const marked = new Range();
    if (start >= 0) {
        marked.setStart(code.firstChild, start);
        marked.setEnd(code.firstChild, start + 1);
    }
    return [...document.querySelectorAll(".fact, .server .role")].every(fact => isInside(fact, fact.closest(".server")))
        && (!raftlab.page.failure || isInside(raftlab.byId("headline"), raftlab.byId("failure")))
        && (start < 0 || isInside(marked, code));
}

/** Returns a place on the canvas with an event of a server at another instant. */
function visibleEvent() {
    const { trace, filters, diagram, now } = raftlab.page;
    const { rows, xOf, left, width } = diagram.latest;
    const isOnServer = event => trace.lanes[event] >= 0 && trace.lanes[event] < trace.servers;
    const event = filters.shown.find(each => isOnServer(each) && xOf(each) > left + 1 && xOf(each) < width && trace.times[each] !== now);
    return { position: { x: xOf(event), y: rows.get(trace.lanes[event]).middle }, lane: trace.lanes[event] };
}

/** Each delivery of a request has a line that ends at its receiver. */
function deliveries() {
    const { page } = raftlab;
    const { trace, filters, diagram } = page;
    const repeated = trace.calls.find(call => call?.copies.length && call.type === "append");
    return repeated?.stages().filter(stage => trace.kinds[stage] === raftlab.Kind.ARRIVED).map(arrival => {
        page.show(page.scale.events[repeated.sent] - 10, page.scale.events[arrival] + 10);
        filters.showsFlight = event => event === repeated.sent;
        page.drawPeriod();
        const y = diagram.latest.rows.get(repeated.to).middle + 8 * Math.sign(repeated.from - repeated.to);
        return raftlab.flightAt(diagram.latest, diagram.latest.xOf(arrival), y) === repeated.sent;
    });
}

/** Returns the selection and the visible period, in microseconds. */
const placeOf = tab => tab.evaluate(() => {
    const { selected, now, from, to, scale } = raftlab.page;
    return { selected, now, period: [from, to].map(position => scale.time(position)) };
});

async function isAt(tab, { selected, now, period }) {
    await settled(tab);
    const place = await placeOf(tab);
    return place.selected === selected && place.now === now && place.period.every((time, end) => Math.abs(time - period[end]) < 1);
}

async function move(tab, works, opening) {
    await press(tab, "ArrowLeft");
    works.stepsBack = (await placeOf(tab)).selected < opening.selected;
    await press(tab, "f");
    works.goesToFailure = await tab.evaluate(() => raftlab.page.now === raftlab.page.failure?.at);
    await press(tab, "Shift+F");
    works.returns = (await placeOf(tab)).now === opening.now;

    // The selection must be able to go two rows in one direction.
    const isLow = await tab.evaluate(() => {
        const { diagram, trace, selected } = raftlab.page;
        return [...diagram.latest.rows.keys()].indexOf(trace.lanes[selected]) >= 1;
    });
    const before = await placeOf(tab);
    await press(tab, ...isLow ? ["ArrowUp", "ArrowDown"] : ["ArrowDown", "ArrowDown", "ArrowUp", "ArrowUp"]);
    const isOfTester = await tab.evaluate(event => raftlab.page.trace.lanes[event] === raftlab.TESTER, before.selected);
    works.comesBackToItsServer = isOfTester || (await placeOf(tab)).selected === before.selected;

    await press(tab, "Shift+F");
    const { position, lane } = await tab.evaluate(visibleEvent);
    await tab.click("#diagram", { position });
    await settled(tab);
    works.selectsEvents = await tab.evaluate(([wanted, x]) => {
        const { trace, selected, diagram } = raftlab.page;
        return trace.lanes[selected] === wanted && (raftlab.page.since === trace.times[selected] || diagram.latest.xOf(selected) === x);
    }, [lane, position.x]);

    // The first rows can be scrolled out of sight.
    const lines = tab.locator(".row:not(.selected)[data-event]");
    const line = lines.nth(Math.min(3, await lines.count() - 1));
    const event = Number(await line.getAttribute("data-event"));
    await tab.click(`.row[data-event="${event}"]`);
    await settled(tab);
    works.selectsLines = (await placeOf(tab)).selected === event;
}

async function search(tab, works) {
    await press(tab, "/");
    await tab.keyboard.type("START s0.1");
    await press(tab, "Enter");
    const line = await tab.evaluate(() => raftlab.page.trace.line(raftlab.page.selected));
    works.searches = line.endsWith(" TEST start S0.1") && await tab.textContent("#hits") === "1 of 1";

    // Only the page's sentences have these words.
    await enter(tab, "#search", "is connected");
    const hits = await tab.textContent("#hits");
    await press(tab, "n");
    works.searchesSentences = (await tab.textContent("#sentence")).endsWith("is connected");
    works.goesToNextMatch = await tab.textContent("#hits") !== hits && await tab.inputValue("#search") === "is connected";
    await press(tab, "/", "Escape", "0");
    works.countsHiddenMatches = /, and \d+ hidden by filters$/.test(await tab.textContent("#hits"));
    await press(tab, "x");
}

/**
 * Waits until the page has stored its place in the address. On a busy machine, a step in the history or a reload before
 * then can end at another entry. The delay is `PAUSE` of address.js: timers with the same delay fire in their order, so
 * the page's timer comes first, however slow the machine is.
 */
const stored = tab => tab.evaluate(() => new Promise(resolve => setTimeout(resolve, 120)));

async function travel(tab, works) {
    await press(tab, "Shift+F", "+");
    const first = await placeOf(tab);
    await enter(tab, "#instant", "1ms");
    await press(tab, "-");
    const second = await placeOf(tab);
    works.readsUnits = second.now === 1000;
    await tab.waitForFunction(() => location.hash === raftlab.page.address.text());
    await stored(tab);
    await tab.goBack();
    works.goesBack = await isAt(tab, first);
    await stored(tab);
    await tab.goForward();
    works.goesForward = await isAt(tab, second);
    await stored(tab);
    await tab.goBack();
    await stored(tab);
    await tab.reload();
    works.reloads = await isAt(tab, first);

    await enter(tab, "#instant", "abc");
    works.refusesOtherText = await isAt(tab, first) && await tab.locator("#instant:invalid").count() === 1;
    await press(tab, "Escape");
    await tab.evaluate(() => { location.hash = "#t=0.002"; });
    await tab.waitForFunction(() => raftlab.page.now === 2000);
}

drive(async tab => {
    await settled(tab);
    const [found, works, opening] = [await tab.evaluate(firstScreen), await tab.evaluate(firstChecks), await placeOf(tab)];
    for (const width of [900, 1280]) {
        await tab.setViewportSize({ width, height: 900 });
        await tab.waitForFunction(() => raftlab.page.diagram.latest.width === raftlab.byId("diagram").clientWidth);
        works[`fits${width}`] = await tab.evaluate(nothingIsCutOff);
    }

    const term = tab.locator(".involved [data-fact=term][role=button]").first();
    if (await term.count()) await term.press("Enter");
    await settled(tab);
    found.writes = await tab.textContent("#code");

    const folded = tab.locator("#folds [aria-expanded=false]:visible");
    while (await folded.count()) {
        await folded.first().click();
        await settled(tab);
    }
    const showsAll = () => tab.evaluate(() => raftlab.page.filters.shown.length === raftlab.page.trace.count);
    works.unfolds = await showsAll();
    await press(tab, "e");
    works.showsEverything = await tab.evaluate(() => raftlab.page.causes === null);
    await tab.locator("#filters [data-group]").first().click();
    const hasFiltered = !await showsAll();
    await press(tab, "x");
    works.filters = hasFiltered && await showsAll();
    await tab.click("#export summary");
    await press(tab, "Escape");
    works.closesMenu = await tab.locator("#export[open]").count() === 0;

    await move(tab, works, opening);
    await search(tab, works);
    await travel(tab, works);
    found.deliveries = await tab.evaluate(deliveries);
    return { ...found, broken: Object.keys(works).filter(name => !works[name]) };
});
