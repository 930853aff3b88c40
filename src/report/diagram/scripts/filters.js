// Chooses which lines and messages the page shows. The buttons are the legend of the diagram, too.
{
    const { Group, TESTER, CLIENTS, element, byId } = raftlab;

    /** The groups with their names, their signs in the diagram, and explanations. */
    const GROUPS = [
        [Group.VOTES, "votes", "line vote", "RequestVote (VOTE)"],
        [Group.APPENDS, "entries", "line append", "AppendEntries with entries (LOG1, LOG2)"],
        [Group.HEARTBEATS, "heartbeats", "line append thin", "AppendEntries without entries (LOG1, LOG2)"],
        [Group.SNAPSHOTS, "snapshots", "line snapshot", "InstallSnapshot, and snapshots of services (SNAP)"],
        [Group.CLIENTS, "clients", "line client", "Commands, requests and operations of clients (CLNT)"],
        [Group.LOST, "lost", "cross", "Lost and late messages, and failed calls (DROP)"],
        [Group.SAVES, "saves", "save", "Saved state (PERS)"],
        [Group.APPLIED, "applied", "apply", "Applied commands (CMIT)"],
        [Group.ROLES, "roles", "", "Reported roles and terms (LEAD, TERM)"],
        [Group.TESTER, "tester", "", "Actions of the tester (TEST)"],
        [Group.OWN, "own log", "log", "Log lines of the implementation, and stalls of its goroutines"],
    ].map(([group, name, sign, title]) => ({ group, name, sign, title }));

    class Filters {
        constructor(page) {
            this.page = page;
            this.hiddenGroups = new Set();
            this.hiddenLanes = new Set();
            /** Whether each event is shown. */
            this.shows = new Uint8Array(page.trace.count);
            /** The events that are shown. */
            this.shown = new Int32Array(0);
            this.buttons();
            this.update();
        }

        buttons() {
            const present = new Set(this.page.trace.groups);
            const servers = Array.from({ length: this.page.trace.servers }, (_, server) => this.serverButton(server));
            const groups = GROUPS.filter(({ group }) => present.has(group)).map(each => this.groupButton(each));
            byId("filters").replaceChildren(...servers, element("span", { className: "gap" }), ...groups);
        }

        serverButton(server) {
            const title = `Show or hide S${server} (${server}). Shift: only this one.`;
            const onclick = ({ shiftKey }) => this.toggleServer(server, shiftKey);
            return element("button", { type: "button", title, onclick, dataset: { server } }, `S${server}`);
        }

        groupButton({ group, name, sign, title }) {
            const onclick = ({ shiftKey }) => this.toggle(this.hiddenGroups, group, shiftKey, GROUPS.length);
            const legend = sign ? [element("i", { className: `sign ${sign}` })] : [];
            const properties = { type: "button", title: `${title}. Shift: only these.`, onclick };
            return element("button", { ...properties, dataset: { group: name } }, ...legend, name);
        }

        /** Shows or hides one of `count` things, or hides all others. */
        toggle(hidden, one, isOnly, count) {
            const isAlone = hidden.size === count - 1 && !hidden.has(one);
            if (isOnly) {
                hidden.clear();
                if (!isAlone) for (let other = 0; other < count; other++) if (other !== one) hidden.add(other);
            } else if (!hidden.delete(one)) {
                hidden.add(one);
            }
            this.update();
            this.page.filtered();
        }

        toggleServer(server, isOnly = false) {
            const { servers } = this.page.trace;
            if (server < servers) this.toggle(this.hiddenLanes, server, isOnly, servers);
        }

        setHidden(lanes, isHidden) {
            for (const lane of lanes) {
                if (isHidden) this.hiddenLanes.add(lane);
                else this.hiddenLanes.delete(lane);
            }
            this.update();
        }

        clear() {
            this.hiddenGroups.clear();
            this.hiddenLanes.clear();
            this.update();
            this.page.filtered();
        }

        update() {
            const { groups, lanes, count } = this.page.trace;
            const shown = [];
            for (let event = 0; event < count; event++) {
                const isShown = !this.hiddenGroups.has(groups[event]) && !this.hiddenLanes.has(lanes[event]);
                this.shows[event] = isShown ? 1 : 0;
                if (isShown) shown.push(event);
            }
            this.shown = Int32Array.from(shown);
            const buttons = byId("filters").querySelectorAll("button");
            for (const button of buttons) button.ariaPressed = String(!this.isHidden(button));
        }

        isHidden({ dataset: { server, group } }) {
            if (server !== undefined) return this.hiddenLanes.has(Number(server));
            return this.hiddenGroups.has(GROUPS.find(({ name }) => name === group).group);
        }

        /** Whether the message that an event sends is drawn. It also belongs to its receiver, if only the sender is hidden. */
        showsFlight(event) {
            const { groups, flights } = this.page.trace;
            return this.shows[event] || (!this.hiddenGroups.has(groups[event]) && !this.hiddenLanes.has(flights.target(event)));
        }

        showsLost() {
            return !this.hiddenGroups.has(Group.LOST);
        }

        showsCommits() {
            return !this.hiddenGroups.has(Group.APPLIED);
        }

        hasLane(lane) {
            if (lane >= CLIENTS && this.hiddenGroups.has(Group.CLIENTS)) return false;
            return lane !== TESTER && !this.hiddenLanes.has(lane);
        }
    }

    raftlab.Filters = Filters;
}
