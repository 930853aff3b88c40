// Opens a page in Chromium through Playwright. Each script of this directory uses the page as a reader would, and prints
// what it found as JSON. `tests/common/browser.rs` starts them.
const { chromium } = require("playwright-core");

const [executablePath, address, ...rest] = process.argv.slice(2);

/** Waits until the diagram has drawn the result of the last key or click. */
async function settled(tab) {
    await tab.waitForFunction(() => {
        const page = raftlab.ready && raftlab.page;
        return page && !page.request && !page.destination;
    });
}

async function press(tab, ...keys) {
    for (const key of keys) {
        await tab.keyboard.press(key);
        await settled(tab);
    }
}

/** Types into a box, and presses Enter. */
async function enter(tab, selector, text) {
    await tab.click(selector, { clickCount: 3 });
    await tab.keyboard.type(text);
    await press(tab, "Enter");
}

/** Runs `use` with the open page and the remaining arguments. Any error or message of the page fails the script. */
async function drive(use, { width = 1280, height = 900 } = {}) {
    const browser = await chromium.launch({ executablePath });
    try {
        const tab = await browser.newPage({ viewport: { width, height } });
        // CI runs several tests on each core.
        tab.setDefaultTimeout(120_000);
        const messages = [];
        tab.on("console", message => messages.push(message.text()));
        tab.on("pageerror", error => messages.push(error.stack));
        await tab.goto(address);
        const found = await use(tab, rest).catch(error => messages.push(error.stack));
        if (messages.length) throw new Error(messages.join("\n"));
        console.log(JSON.stringify(found));
    } finally {
        await browser.close();
    }
}

module.exports = { drive, enter, press, settled };
