// Folds the groups, the shards and the clients that take no part in the failure.
//
// A group is folded while the filters hide all its lanes.
{
    const { CLIENTS, byId, element } = raftlab;

    /** So many rows of clients are not worth folding. */
    const FEW = 5;

    class Folds {
        constructor(page) {
            const { shards, failure, filters, histories, clientRows } = page;
            this.page = page;
            const exists = server => histories[server].periods.length > 0;
            this.groups = shards.groups.map(servers => servers.filter(exists)).filter(servers => servers.length);
            this.allShards = [...shards.periods.keys()].filter(shard => shards.periods[shard].length);
            this.mainShards = failure ? this.shardsOf(failure, this.allShards) : this.allShards;
            this.showsAllShards = false;
            const others = failure ? this.bystanders(failure) : [];
            const clients = [...clientRows.of.keys()].filter(lane => !failure?.lanes.has(lane));
            if (failure?.hasOperations && clientRows.count > FEW && clients.length) {
                this.groups.push(clients);
                others.push(clients);
            }
            if (others.length) filters.setHidden(others.flat(), true);
            this.buttons();
        }

        /** Returns the groups that take no part. If the evidence names none, any of them can be the cause. */
        bystanders({ lanes, servers, points }) {
            const { gids } = this.page.shards;
            const named = new Set([...servers, ...points.map(({ lane }) => lane)]);
            // Nearly every operation also asks for the configuration.
            const hasGroup = [...lanes].some(lane => gids[lane]);
            const takesPart = server => (hasGroup && !gids[server] ? named : lanes).has(server);
            const others = this.groups.filter(group => !group.some(takesPart));
            return others.length < this.groups.length ? others : [];
        }

        /** Returns the shards of the cited operations, or else those that were used before the failure. */
        shardsOf({ points, at }, answered) {
            const { trace, shards } = this.page;
            const cited = points.map(({ operation }) => operation && trace.record(operation.begin).shard).filter(Number.isInteger);
            return answered.filter(shard => (!cited.length || cited.includes(shard)) && shards.periods[shard][0].from <= at);
        }

        /** Returns the shards that have a row. */
        shards() {
            return this.showsAllShards ? this.allShards : this.mainShards;
        }

        isFolded(group) {
            return group.every(lane => this.page.filters.hiddenLanes.has(lane));
        }

        toggle(group) {
            this.page.filters.setHidden(group, !this.isFolded(group));
            this.page.filtered();
        }

        /** Unfolds the group of a lane. */
        reveal(lane) {
            const group = this.groups.find(lanes => lanes.includes(lane));
            if (group && this.isFolded(group)) this.toggle(group);
        }

        buttons() {
            const button = (text, onclick) => element("button", { type: "button", title: "Fold or unfold", onclick }, text);
            this.groupButtons = this.groups.map(group => {
                const name = group[0] < CLIENTS ? this.page.shards.nameOf(group[0]) : "other clients";
                const result = button(name, () => this.toggle(group));
                result.style.borderLeftColor = this.page.shards.colourOf(group[0]) ?? "";
                return result;
            });
            this.shardButton = button("other shards", () => {
                this.showsAllShards = !this.showsAllShards;
                this.page.redraw();
            });
            this.shardButton.hidden = this.mainShards.length === this.allShards.length;
            byId("folds").replaceChildren(...this.groupButtons, this.shardButton);
            byId("folds").hidden = !this.groups.length;
        }

        draw() {
            this.groups.forEach((group, place) => {
                this.groupButtons[place].ariaExpanded = String(!this.isFolded(group));
            });
            this.shardButton.ariaExpanded = String(this.showsAllShards);
            if (!this.page.shards.isSharded) return;
            // Buttons for all servers would push the legend out of the window.
            const open = this.groups.filter(group => !this.isFolded(group)).flat();
            for (const button of byId("filters").querySelectorAll("[data-server]")) {
                button.hidden = !open.includes(Number(button.dataset.server));
            }
        }
    }

    raftlab.Folds = Folds;
}
