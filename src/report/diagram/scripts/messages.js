// Draws messages as lines from the sender to the receiver.
{
    const { clamp } = raftlab;

    /** Above this number of visible events, lines that start close to each other are left out. */
    const DENSE = 3_000;
    /** Length of a line to an unreachable server. */
    const STUB = 26;
    const MOST_ENDS = 700;
    const EDGE = 8;
    /** Greatest distance from a lane at which a line to or from a hidden server ends. */
    const BEYOND = 90;
    /** Above this number of such lines, their servers are not named. */
    const MOST_NAMES = 150;

    const WIDTHS = { request: 1.5, heartbeat: 0.8, reply: 0.7 };

    /** Lines with the same colour, width and opacity. A canvas draws them fastest together. */
    class Strokes {
        constructor() {
            this.lines = new Map();
            this.count = 0;
        }

        add(colour, width, alpha, line) {
            const key = `${colour} ${width} ${alpha}`;
            if (!this.lines.has(key)) this.lines.set(key, { colour, width, alpha, lines: [] });
            this.lines.get(key).lines.push(line);
            this.count++;
        }

        draw(pen) {
            const haveEnds = this.count < MOST_ENDS;
            const inOrder = [...this.lines.values()].sort((a, b) => a.alpha - b.alpha || a.width - b.width);
            for (const { colour, width, alpha, lines } of inOrder) {
                Object.assign(pen, { strokeStyle: colour, lineWidth: width, globalAlpha: alpha });
                pen.beginPath();
                for (const line of lines) trace(pen, line, haveEnds);
                pen.stroke();
            }
            pen.globalAlpha = 1;
        }
    }

    function trace(pen, [x, y, toX, toY, arrives], hasEnd) {
        pen.moveTo(x, y);
        pen.lineTo(toX, toY);
        if (!hasEnd) return;
        if (arrives) arrow(pen, x, y, toX, toY);
        else cross(pen, toX, toY);
    }

    function cross(pen, x, y) {
        pen.moveTo(x - 3, y - 3);
        pen.lineTo(x + 3, y + 3);
        pen.moveTo(x - 3, y + 3);
        pen.lineTo(x + 3, y - 3);
    }

    function arrow(pen, x, y, toX, toY) {
        const length = Math.hypot(toX - x, toY - y) || 1;
        const [dx, dy] = [(toX - x) / length * 6, (toY - y) / length * 6];
        pen.moveTo(toX - dx - dy * 0.5, toY - dy + dx * 0.5);
        pen.lineTo(toX, toY);
        pen.lineTo(toX - dx + dy * 0.5, toY - dy - dx * 0.5);
    }

    /** Returns the visible lines of a flight on the canvas: one for each delivery. */
    function linesOf(frame, event) {
        const ends = [frame.arrivalOf(event), ...frame.trace.flights.laterArrivals(event).map(frame.xOf)];
        return ends.map(toX => lineOf(frame, event, toX)).filter(Boolean);
    }

    /** Returns the row of one end of a flight. A hidden server of the same group gets a place beside the `other` end. */
    function rowOf({ rows, trace, page: { shards } }, lane, other) {
        const beside = rows.get(other);
        const arePeers = lane < trace.servers && other < trace.servers && shards.gids[lane] === shards.gids[other];
        if (rows.has(lane) || !beside || !arePeers) return rows.get(lane);
        return { middle: beside.middle + Math.sign(lane - other) * Math.min(BEYOND, beside.height / 2) };
    }

    /** Returns the name of the hidden server at one end of a line with its place, or undefined. */
    function hiddenEnd({ rows, trace }, event, [x, y, toX, toY]) {
        const [sender, receiver] = [trace.lanes[event], trace.flights.target(event)];
        if (!rows.has(sender)) return [trace.name(sender), x, y + (y < toY ? -3 : 10)];
        return rows.has(receiver) ? undefined : [trace.name(receiver), toX, toY + (toY < y ? -3 : 10)];
    }

    function drawNames({ pen, colours, font }, names) {
        if (names.length > MOST_NAMES) return;
        Object.assign(pen, { font: font(10), fillStyle: colours.soft });
        const taken = [];
        for (const [name, x, y] of names) {
            if (taken.some(other => Math.abs(other.x - x) < 16 && Math.abs(other.y - y) < 10)) continue;
            taken.push({ x, y });
            pen.fillText(name, x - 6, y);
        }
    }

    function lineOf(frame, event, toX) {
        const { trace } = frame;
        const { flights } = trace;
        const [sender, receiver] = [trace.lanes[event], flights.target(event)];
        const [start, end] = [rowOf(frame, sender, receiver), rowOf(frame, receiver, sender)];
        if (!start || !end || start === end) return undefined;
        const fromX = frame.xOf(event);
        if (toX < frame.left || fromX > frame.width) return undefined;
        const direction = Math.sign(end.middle - start.middle);
        const [fromY, wholeY] = [start.middle + direction * EDGE, end.middle - direction * EDGE];
        const reach = flights.reach[event];
        const isStub = toX === fromX && reach < 1;
        const length = isStub ? direction * STUB : (wholeY - fromY) * reach;
        return clipped(frame, [fromX, fromY, toX, fromY + length, reach === 1 || !flights.wasLost(event)]);
    }

    /** Cuts a line at the edges of the canvas, because a canvas loses precision far outside. */
    function clipped({ left, width }, line) {
        const [x, y, toX, toY, arrives] = line;
        const at = edge => y + (toY - y) * (edge - x) / (toX - x);
        const result = [x, y, toX, toY, arrives];
        if (x < left) result.splice(0, 2, left, at(left));
        if (toX > width + 50) result.splice(2, 2, width + 50, at(width + 50));
        return result;
    }

    /** Returns all visible flights. Flights that started long ago are in a separate list. */
    function* visible(frame) {
        const { flights } = frame.trace;
        for (const event of flights.long) {
            if (event >= frame.first) break;
            if (flights.lastEnd(event) >= frame.from) yield event;
        }
        for (let event = frame.first; event < frame.last; event++) if (flights.ends[event]) yield event;
    }

    raftlab.drawMessages = frame => {
        const { page, trace, colours } = frame;
        const gap = clamp((frame.last - frame.first - DENSE) / DENSE, 0, 1) * 9;
        // Nearly all messages can be the cause of what a client sees, so they must not hide the relevant ones.
        const isQuiet = page.causes && page.failure?.hasOperations;
        const normal = isQuiet ? 0.3 : clamp(DENSE / (frame.last - frame.first), 0.35, 1);
        const [strokes, cited, last] = [new Strokes(), new Strokes(), new Map()];
        frame.cited = [];
        const names = [];
        let isComplete = true;
        for (const event of visible(frame)) {
            if (!page.filters.showsFlight(event) || (trace.flights.wasLost(event) && !page.filters.showsLost())) continue;
            const [call, x, isCited] = [trace.calls[event], frame.xOf(event), page.failure?.flights.has(event)];
            const key = (trace.lanes[event] * 4096 + trace.flights.target(event)) * 2 + (call.sent === event ? 1 : 0);
            if (gap && !isCited && x - (last.get(key) ?? -Infinity) < gap) {
                isComplete = false;
                continue;
            }
            const lines = linesOf(frame, event);
            if (!lines.length) continue;
            const name = hiddenEnd(frame, event, lines[0]);
            if (name) names.push(name);
            if (isCited) {
                for (const line of lines) cited.add(colours.accent, call.sent === event ? 2.4 : 1.4, 1, line);
                frame.cited.push(...lines);
                continue;
            }
            last.set(key, x);
            const width = call.sent !== event ? WIDTHS.reply : call.isHeartbeat ? WIDTHS.heartbeat : WIDTHS.request;
            const alpha = page.causes && !page.causes.hasFlight(event) ? 0.16 : normal;
            for (const line of lines) strokes.add(colours[call.type], width, alpha, line);
        }
        strokes.draw(frame.pen);
        cited.draw(frame.pen);
        drawNames(frame, names);
        return isComplete;
    };

    /** Returns the visible flight that is closest to a point, or -1. */
    raftlab.flightAt = (frame, x, y) => {
        let [best, nearest] = [-1, 6];
        for (const event of visible(frame)) {
            const lines = frame.page.filters.showsFlight(event) ? linesOf(frame, event) : [];
            const distance = Math.min(...lines.map(line => distanceTo(line, x, y)));
            if (distance < nearest) [best, nearest] = [event, distance];
        }
        return best;
    };

    function distanceTo([x, y, toX, toY], atX, atY) {
        const [dx, dy] = [toX - x, toY - y];
        const part = clamp(((atX - x) * dx + (atY - y) * dy) / (dx * dx + dy * dy || 1), 0, 1);
        return Math.hypot(x + part * dx - atX, y + part * dy - atY);
    }
}
