// The space-time diagram. Time runs to the right, and each server has a row.
{
    const { CLIENTS, TESTER, AXIS, clock, byId, lowerBound } = raftlab;

    const LEFT = 40;
    const NEAR = 10;
    /** Marks and log lines are only drawn if fewer events are visible. */
    const MOST_DETAILS = 6_000;

    class Diagram {
        constructor(page) {
            this.page = page;
            this.canvas = byId("diagram");
            this.tip = byId("tip");
            this.listen();
        }

        /** Returns everything that drawing needs: the canvas, the visible period and the rows. */
        frame() {
            const { page } = this;
            const { trace, from, to, scale } = page;
            const { pen, width, height } = raftlab.fit(this.canvas);
            const perPosition = (width - LEFT) / (to - from);
            const place = position => LEFT + (position - from) * perPosition;
            const [start, end] = [scale.time(from), scale.time(to)];
            const rows = raftlab.layout(page, height);
            return {
                page, trace, pen, width, height, rows, from: start, to: end, left: LEFT, colours: page.colours, labels: [],
                x: time => place(scale.of(time)),
                xOf: event => place(scale.events[event]),
                arrivalOf: event => place(scale.arrivals[event]),
                time: x => scale.time(from + (x - LEFT) / perPosition),
                position: x => from + (x - LEFT) / perPosition,
                first: lowerBound(trace.times, start - trace.flights.LONG),
                last: lowerBound(trace.times, end + 1),
                isLit: event => !page.causes || page.causes.has(event),
                font: (size, weight = 400, family = "system-ui, sans-serif") => `${weight} ${size}px ${family}`,
                eachServer: draw => { for (const [lane, row] of rows) if (lane < CLIENTS) draw(lane, row); },
            };
        }

        draw() {
            const frame = this.frame();
            this.latest = frame;
            raftlab.drawCuts(frame);
            raftlab.drawMembers(frame);
            raftlab.drawAxis(frame);
            this.drawCursor(frame);
            const isComplete = raftlab.drawMessages(frame);
            raftlab.drawOperations(frame);
            raftlab.drawRoles(frame);
            raftlab.drawCrashes(frame);
            if (frame.last - frame.first < MOST_DETAILS) {
                raftlab.drawMarks(frame);
                raftlab.drawCommits(frame);
                raftlab.drawOwnLog(frame);
            }
            this.drawSelected(frame);
            raftlab.drawShards(frame);
            raftlab.drawFailure(frame);
            this.drawNames(frame);
            raftlab.drawShardNames(frame);
            byId("notice").hidden = isComplete;
            byId("notice").textContent = "Zoom in to see everything";
        }

        /** Scrolls to a lane, if the rows do not fit into the window. */
        reveal(lane) {
            const [row, box] = [this.latest?.rows.get(lane), this.canvas.closest("main")];
            if (row) box.scrollTop = raftlab.clamp(box.scrollTop, row.top + row.height - box.clientHeight, row.top);
        }

        drawNames({ pen, colours, rows, height, trace, font }) {
            pen.fillStyle = colours.page;
            pen.fillRect(0, 0, LEFT, height);
            pen.fillStyle = colours.ink;
            pen.font = font(13, 650);
            for (const [lane, row] of rows) if (lane < CLIENTS) pen.fillText(trace.name(lane), 12, row.middle + 5);
            const clients = [...rows].find(([lane]) => lane >= CLIENTS);
            if (!clients) return;
            pen.fillStyle = colours.soft;
            pen.font = font(10);
            pen.fillText("clients", 4, clients[1].top + 12);
        }

        /** Draws the chosen instant as a line. */
        drawCursor({ pen, colours, x, height, font, page, width }) {
            const place = Math.round(x(page.now));
            if (place < LEFT || place > width) return;
            pen.fillStyle = colours.ink;
            pen.fillRect(place, 18, 1, height);
            pen.font = font(11, 600);
            const text = clock(page.now);
            const length = pen.measureText(text).width;
            const flag = page.failure ? x(page.failure.at) : Infinity;
            const isFree = place + length + 8 < width && (flag < place || flag > place + length + 8);
            const start = isFree ? place + 4 : place - length - 4;
            if (page.failure?.at !== page.now && page.failure?.step?.at !== page.now) pen.fillText(text, start, 14);
        }

        /** Draws a ring around the selected event. */
        drawSelected({ pen, colours, xOf, rows, page, trace }) {
            const row = rows.get(trace.lanes[page.selected]);
            const place = xOf(page.selected);
            if (!row || place < LEFT || trace.lanes[page.selected] >= CLIENTS) return;
            pen.strokeStyle = colours.ink;
            pen.lineWidth = 2;
            pen.beginPath();
            pen.arc(place, row.middle, 6, 0, 7);
            pen.stroke();
        }

        /** Returns the event at a point of the canvas, or -1. */
        eventAt(x, y) {
            const { latest: frame } = this;
            const { trace, page } = frame;
            const operation = raftlab.operationAt(frame, x, y);
            if (operation) return operation.end < 0 ? operation.begin : operation.end;
            let [best, nearest] = [-1, NEAR];
            for (let event = frame.first; event < frame.last; event++) {
                const row = page.filters.shows[event] && frame.rows.get(trace.lanes[event]);
                if (!row || Math.abs(y - row.middle) > 24) continue;
                const distance = Math.abs(frame.xOf(event) - x);
                if (distance < nearest) [best, nearest] = [event, distance];
            }
            return best >= 0 ? best : raftlab.flightAt(frame, x, y);
        }

        listen() {
            const { canvas, page } = this;
            canvas.addEventListener("wheel", event => this.wheel(event), { passive: false });
            canvas.addEventListener("pointerdown", event => this.press(event));
            canvas.addEventListener("pointermove", event => this.hover(event));
            canvas.addEventListener("pointerleave", () => { this.tip.hidden = true; });
            canvas.addEventListener("dblclick", event => page.zoom(0.3, this.latest.position(event.offsetX)));
        }

        wheel(event) {
            event.preventDefault();
            const { page, latest } = this;
            const perPixel = (page.to - page.from) / (latest.width - LEFT);
            if (Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey) {
                page.pan((event.deltaX || event.deltaY) * perPixel);
            } else {
                page.zoom(Math.exp(event.deltaY * 0.0022), latest.position(event.offsetX));
            }
        }

        /** Dragging moves the visible period. A click selects an event or an instant. */
        press({ offsetX: startX, offsetY: startY, pointerId }) {
            const { canvas, page, latest } = this;
            const [from, to] = [page.from, page.to];
            const perPixel = (to - from) / (latest.width - LEFT);
            let hasMoved = false;
            canvas.setPointerCapture(pointerId);
            canvas.onpointermove = ({ offsetX }) => {
                hasMoved ||= Math.abs(offsetX - startX) > 3;
                const shift = (startX - offsetX) * perPixel;
                if (hasMoved) page.show(from + shift, to + shift);
            };
            canvas.onpointerup = canvas.onpointercancel = () => {
                canvas.onpointermove = canvas.onpointerup = canvas.onpointercancel = null;
                if (!hasMoved) this.click(startX, startY);
            };
        }

        click(x, y) {
            const event = y < AXIS ? -1 : this.eventAt(x, y);
            const { page } = this;
            if (event >= 0) page.jump(() => page.select(event));
            else if (x > LEFT) page.jump(() => page.selectInstant(this.latest.time(x)));
        }

        hover({ offsetX: x, offsetY: y, buttons }) {
            const event = buttons || !this.latest ? -1 : this.eventAt(x, y);
            this.tip.hidden = event < 0;
            this.canvas.style.cursor = event < 0 ? "default" : "pointer";
            if (event < 0) return;
            const { trace } = this.page;
            const lane = trace.lanes[event] === TESTER ? "" : ` ${raftlab.sentence(trace, event)}`;
            this.tip.textContent = `${clock(trace.times[event])}${lane}`;
            const { offsetWidth: width, offsetHeight: height } = this.tip;
            const isBelow = y + 18 + height < this.latest.height;
            this.tip.style.left = `${Math.min(x + 12, this.latest.width - width - 8)}px`;
            this.tip.style.top = `${isBelow ? y + 18 : y - height - 10}px`;
        }
    }

    raftlab.Diagram = Diagram;
}
