//! Uses the pages of `raftlab view` in a browser.

use std::fs;

use serde_json::{Value, json};

use super::browser::{browser, load};
use super::{Bench, Ended};

/// A script that uses the page when it is ready. It adds what it found to the page, because browsers can print the
/// page.
const USER: &str = r##"<script>
(async () => {
    // The page stores the instant in its address a moment after each change.
    const pause = () => new Promise(resolve => setTimeout(resolve, 200));
    while (!raftlab.ready) await pause();
    // A busy browser lets virtual time pass without drawing a frame. So this script gets none, and draws when it needs to.
    window.requestAnimationFrame = () => 0;
    const { page, byId } = raftlab;
    const { trace, filters, diagram } = page;
    const press = (key, target = document.body) =>
        target.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true }));
    const found = {
        rule: byId("failure").hidden ? null : byId("rule-name").textContent,
        title: byId("check-title").textContent,
        evidence: byId("evidence").textContent,
        at: page.now,
        hasStates: !page.states.isDerived,
        points: page.failure?.points.length,
        location: byId("location")?.textContent,
        statement: byId("statement").textContent,
        code: byId("code").textContent,
        folded: page.folds.groups.filter(servers => page.folds.isFolded(servers)).length,
        shardRows: page.folds.shards(),
        owners: page.shards.periods.map(periods => periods.map(({ gid }) => gid)),
    };
    const place = diagram.latest.x(page.now);
    const roleOf = ({ dataset }) => page.histories[dataset.server].periods.findLast(({ from }) => from <= page.now)?.role;
    const panels = [...document.querySelectorAll(".server")];
    const works = {
        opensAtFirstStep: page.now === (page.about.failure?.locations[0]?.at_us ?? page.failure?.at),
        showsFirstStep: place > diagram.latest.left && place < diagram.latest.width,
        fadesOthers: page.causes !== null,
        rowsFit: [...diagram.latest.rows.values()].every(({ top, height }) => top + height < diagram.latest.height + 1),
        statesFit: panels.every(panel => panel.scrollWidth <= panel.clientWidth + 12),
        rolesAgree: panels.every(panel => (roleOf(panel) === "candidate") === Boolean(panel.querySelector(".candidate"))),
    };

    works.codeIsText = byId("code").childElementCount === 0;
    document.querySelector(".involved [data-fact=term]")?.click();
    page.draw();
    found.writes = byId("code").textContent;

    for (const button of document.querySelectorAll("#folds [aria-expanded=false]")) button.click();
    works.unfolds = filters.shown.length === trace.count;

    press("e");
    works.showsEverything = page.causes === null;
    const { selected } = page;
    press("ArrowLeft");
    works.stepsBack = page.selected < selected;
    press("f");
    works.goesToFailure = page.now === page.failure?.at;
    press("F");
    works.returns = page.now === found.at;
    await pause();
    const link = location.hash;

    // A click on a server's row of the diagram. Browsers only capture real pointers.
    diagram.canvas.setPointerCapture = () => {};
    page.draw();
    const { rows, xOf, left, width } = diagram.latest;
    const isOnServer = event => trace.lanes[event] >= 0 && trace.lanes[event] < trace.servers;
    const isVisible = event => isOnServer(event) && xOf(event) > left && xOf(event) < width;
    const event = filters.shown.find(event => isVisible(event) && trace.times[event] !== page.now);
    const corner = diagram.canvas.getBoundingClientRect();
    const clientY = corner.top + rows.get(trace.lanes[event]).middle;
    for (const type of ["pointerdown", "pointerup"]) {
        diagram.canvas.dispatchEvent(new PointerEvent(type, { clientX: corner.left + xOf(event), clientY }));
    }
    works.selectsEvents = page.now === trace.times[event] && trace.lanes[page.selected] === trace.lanes[event];

    const line = document.querySelector(".row:not(.selected)[data-event]");
    line.click();
    works.selectsLines = page.selected === Number(line.dataset.event);

    document.querySelector("#filters [data-group]").click();
    const { length } = filters.shown;
    press("x");
    works.filters = length < trace.count && filters.shown.length === trace.count;

    const search = byId("search");
    search.value = "START s0.1";
    search.dispatchEvent(new Event("input"));
    press("Enter", search);
    works.searches = trace.line(page.selected).endsWith(" TEST start S0.1") && byId("hits").textContent === "1 of 1";

    await pause();
    location.hash = link;
    await pause();
    works.followsLinks = link.startsWith("#t=") && page.now === found.at;

    // Each delivery of a request has a line that ends at its receiver.
    const repeated = trace.calls.find(call => call?.copies.length && call.type === "append");
    found.deliveries = repeated?.stages().filter(stage => trace.kinds[stage] === raftlab.Kind.ARRIVED).map(arrival => {
        page.show(page.scale.events[repeated.sent] - 10, page.scale.events[arrival] + 10);
        filters.shows.fill(0)[repeated.sent] = 1;
        page.drawPeriod();
        const y = diagram.latest.rows.get(repeated.to).middle + 8 * Math.sign(repeated.from - repeated.to);
        return raftlab.flightAt(diagram.latest, diagram.latest.xOf(arrival), y) === repeated.sent;
    });

    found.broken = Object.keys(works).filter(name => !works[name]);
    document.body.append(raftlab.element("pre", { id: "found" }, JSON.stringify(found)));
})();
</script>"##;

/// Uses a page as [`USER`] does. The name of the page can end with a link to an instant, such as `#t=0.350050`. Returns
/// what the script found, or none if there is no browser.
#[track_caller]
pub(crate) fn used(bench: &Bench, page: &str) -> Option<Value> {
    let browser = browser()?;
    let (file, link) = page.split_once('#').unwrap_or((page, ""));
    let text = fs::read_to_string(bench.path(file)).expect("the page was written");
    bench.write("used.html", &text.replace("</body>", &format!("{USER}</body>")));
    // Virtual time passes quickly, but not before the page has finished its work.
    let options = ["--virtual-time-budget=30000", "--window-size=1280,900"];
    let (dom, console) = load(&browser, &bench.path(format!("used.html#{link}")), &options);
    assert_eq!(console, [""; 0], "nothing was refused and nothing failed");
    let found = dom.split("<pre id=\"found\">").nth(1).and_then(|rest| rest.split("</pre>").next());
    let found = found.unwrap_or_else(|| panic!("the page did not become ready: {dom}"));
    Some(serde_json::from_str(&found.replace("&lt;", "<").replace("&gt;", ">").replace("&amp;", "&")).expect("JSON"))
}

/// Asserts that `raftlab view … --out page.html` has drawn this failure, that the page opens there, and that keys,
/// clicks, filters, the search and links work. Returns what [`used`] has found.
#[track_caller]
pub(crate) fn opens_at_the_failure(bench: &Bench, drawn: &Ended, rule: &str, evidence: &str) -> Option<Value> {
    drawn.says(0, &["error: "]);
    assert_eq!(drawn.text(), "page.html\n");
    let found = used(bench, "page.html")?;
    assert_eq!(found["rule"], rule, "{found}");
    assert!(found["evidence"].as_str().is_some_and(|text| text.contains(evidence)), "{found}");
    assert!(found["points"].as_u64().is_some_and(|points| points > 0), "no event is marked: {found}");
    assert_eq!(found["broken"], json!([]), "{found}");
    Some(found)
}
