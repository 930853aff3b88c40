// Uses the diagram inside a student's feedback, which has no address of its own.
const { drive, press, settled } = require("./driver");

drive(async tab => {
    const frame = await (await tab.waitForSelector("iframe")).contentFrame();
    await settled(frame);
    const opening = await frame.textContent("#sentence");
    await frame.click("#diagram", { position: { x: 100, y: 20 } });
    await press(Object.assign(frame, { keyboard: tab.keyboard }), "w");
    const hasMoved = await frame.textContent("#sentence") !== opening;
    await press(frame, "Shift+F");
    return {
        hasMoved,
        hasReturned: await frame.textContent("#sentence") === opening,
        hasStates: await frame.locator(".fact").count() > 0,
        headline: await frame.textContent("#headline"),
    };
});
