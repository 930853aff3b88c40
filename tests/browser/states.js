// Types instants into "State at", and describes each server in the notation of `raftlab replay --until`.
const { drive, enter, settled } = require("./driver");

function servers() {
    const { page } = raftlab;
    const value = selector => document.querySelector(`${selector} b`)?.textContent;
    return [...document.querySelectorAll(".server")].map(row => {
        const { server } = row.dataset;
        const own = name => value(`[data-owner="${server}"][data-fact=${name}]`);
        // The boxes of a long log stand for ranges of entries.
        const { base, log, last, next, match } = page.states.at(Number(server), page.now);
        const ends = [...log.slice(1).map(([first]) => first - 1), last];
        const runs = log.map(([first, term], place) => `${first}${ends[place] > first ? `-${ends[place]}` : ""}:T${term}`);
        const progress = (match ?? []).flatMap((known, peer) => {
            const shown = (name, hidden) => value(`[data-owner="${server}"][data-follower="${peer}"][data-fact=${name}]`) ?? hidden;
            return peer === Number(server) ? [] : [`S${peer}: next ${shown("next", next[peer])} match ${shown("match", known)}`];
        });
        const role = row.querySelector(".role").textContent;
        return { role, term: own("term"), vote: own("vote"), commit: own("commit"), applied: own("applied"), base, runs, progress };
    });
}

drive(async tab => {
    await settled(tab);
    const { first, failure } = await tab.evaluate(() => ({ first: raftlab.page.now, failure: raftlab.page.failure.at }));
    const found = { headline: await tab.textContent("#headline"), states: {} };
    for (const micros of new Set([first, failure, Math.round(failure * 0.7)])) {
        const time = (micros / 1e6).toFixed(6);
        await enter(tab, "#instant", time);
        found.states[time] = await tab.evaluate(servers);
    }
    return found;
});
