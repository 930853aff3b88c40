// Shows the whole run: the roles of all servers, the failure, matches of the search, and the visible period.
{
    const { byId, clamp } = raftlab;

    const LEFT = 40;

    class Minimap {
        constructor(page) {
            this.page = page;
            this.canvas = byId("minimap");
            this.canvas.addEventListener("pointerdown", event => this.press(event));
            this.canvas.addEventListener("pointermove", event => { if (event.buttons) this.move(event.offsetX); });
        }

        draw() {
            const { page } = this;
            const { pen, width, height } = raftlab.fit(this.canvas);
            const scale = (width - LEFT - 8) / Math.max(1, page.trace.end);
            Object.assign(this, { pen, width, height, scale });
            this.drawRoles();
            this.drawMatches();
            this.drawWindow();
            if (page.failure) this.drawFailure();
        }

        x(time) {
            return LEFT + time * this.scale;
        }

        drawRoles() {
            const { pen, page: { histories, colours, trace } } = this;
            const high = (this.height - 12) / histories.length;
            const fills = { follower: colours.follower, candidate: colours.vote, leader: colours.append };
            histories.forEach(({ periods, cuts }, server) => {
                const top = 6 + server * high;
                for (const { from, to, role } of periods) this.bar(from, to, top, high - 1.5, fills[role]);
                pen.globalAlpha = 0.7;
                for (const { from, to } of cuts) this.bar(from, Math.min(to, trace.end), top, high - 1.5, colours.page);
                pen.globalAlpha = 1;
            });
        }

        bar(from, to, top, height, fill) {
            if (!fill) return;
            this.pen.fillStyle = fill;
            this.pen.fillRect(this.x(from), top, Math.max(0.7, (to - from) * this.scale), Math.max(1, height));
        }

        drawMatches() {
            const { pen, page: { search, trace, colours }, height } = this;
            pen.fillStyle = colours.ink;
            let last = -1;
            for (const event of search?.matches ?? []) {
                const x = Math.round(this.x(trace.times[event]));
                if (x !== last) pen.fillRect(x, height - 5, 1, 5);
                last = x;
            }
        }

        drawWindow() {
            const { pen, page: { from, to, scale, colours }, width, height } = this;
            const start = clamp(this.x(scale.time(from)), LEFT, width - 2);
            const end = clamp(this.x(scale.time(to)), LEFT + 2, width);
            pen.globalAlpha = 0.4;
            pen.fillStyle = colours.page;
            pen.fillRect(0, 0, start, height);
            pen.fillRect(end, 0, width - end, height);
            pen.globalAlpha = 1;
            pen.strokeStyle = colours.ink;
            pen.lineWidth = 1.5;
            pen.beginPath();
            pen.roundRect(start - 1, 2, Math.max(6, end - start + 2), height - 4, 3);
            pen.stroke();
        }

        drawFailure() {
            const { pen, page: { failure, colours } } = this;
            const x = this.x(failure.at);
            pen.fillStyle = colours.accent;
            pen.fillRect(x - 1, 0, 2, this.height);
            pen.beginPath();
            pen.moveTo(x - 5, 0);
            pen.lineTo(x + 5, 0);
            pen.lineTo(x, 7);
            pen.fill();
        }

        press({ offsetX, pointerId }) {
            this.canvas.setPointerCapture(pointerId);
            this.move(offsetX);
        }

        /** Centres the visible period at a place. */
        move(x) {
            const { from, to, scale } = this.page;
            const middle = scale.of((x - LEFT) / this.scale);
            this.page.show(middle - (to - from) / 2, middle + (to - from) / 2);
        }
    }

    raftlab.Minimap = Minimap;
}
