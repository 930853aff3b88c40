// Marks the events that contradict each other with numbers, and says what happened there.
{
    const { AXIS, Kind, clamp } = raftlab;

    const WIDTH = 210;
    const LINE = 15;
    const RADIUS = 9;
    /** Distance from the edge of a number whose event is outside the visible period. */
    const POINTER = 22;

    raftlab.drawFailure = frame => {
        const { failure } = frame.page;
        if (!failure) return;
        const { step } = failure;
        if (step && step.at !== failure.at) drawInstant(frame, step.at, step.wrong ? "wrong step" : step.place, step.at < failure.at);
        drawInstant(frame, failure.at, "failure", step?.at > failure.at);
        const boxes = [];
        for (const point of failure.points) {
            const row = frame.rows.get(point.lane);
            if (!row) continue;
            const x = frame.x(point.times.at(-1));
            if (x < frame.left || x > frame.width) drawPointer(frame, point, row, x < frame.left);
            else drawPoint(frame, point, row, x, boxes);
        }
    };

    /** Returns the first place from `start` on at which no number covers a text of this length in a row. */
    raftlab.besideNumbers = (frame, row, start, length) => {
        const points = frame.page.failure?.points.filter(({ lane }) => frame.rows.get(lane) === row) ?? [];
        const places = points.map(({ times }) => clamp(frame.x(times.at(-1)), frame.left + POINTER, frame.width - POINTER));
        const room = RADIUS + 7;
        return places.reduce((free, x) => x + room > free && x - room < free + length ? x + room : free, start);
    };

    /** Draws a line through all lanes at an instant. Of two flags, the earlier one stands left of its line. */
    function drawInstant({ pen, colours, x, left, width, height, font }, at, text, isEarlier) {
        const place = Math.round(x(at));
        if (place < left || place > width) return;
        pen.fillStyle = colours.accent;
        pen.fillRect(place, 16, 1, height);
        pen.font = font(11, 600);
        const length = pen.measureText(text).width + 12;
        const start = clamp(isEarlier ? place + 1 - length : place, left, width - length);
        pen.beginPath();
        pen.roundRect(start, 2, length, 16, 3);
        pen.fill();
        pen.fillStyle = colours["on-accent"];
        pen.fillText(text, start + 6, 14);
    }

    function drawPoint(frame, point, row, x, boxes) {
        const { pen, colours } = frame;
        if (!point.operation) {
            pen.strokeStyle = colours.accent;
            pen.lineWidth = 2;
            pen.beginPath();
            pen.arc(x, row.middle, RADIUS + 3, 0, 7);
            pen.stroke();
        }
        const box = measure(frame, point, row, x, boxes);
        if (box) drawBox(frame, box, row, x);
        badge(frame, point.operation ? x - RADIUS - 3 : x, row.middle, point.number);
    }

    function badge({ pen, colours, font }, x, y, number) {
        pen.fillStyle = colours.accent;
        pen.beginPath();
        pen.arc(x, y, RADIUS, 0, 7);
        pen.fill();
        Object.assign(pen, { strokeStyle: colours.page, lineWidth: 1.5 });
        pen.stroke();
        pen.fillStyle = colours["on-accent"];
        pen.font = font(11.5, 700);
        pen.textAlign = "center";
        pen.fillText(String(number), x, y + 4);
        pen.textAlign = "start";
    }

    /** Chooses a place for the text of a point, or none if there is no free one. */
    function measure(frame, point, row, x, boxes) {
        const { pen, height, left, width } = frame;
        if (point.operation) return undefined;
        pen.font = frame.font(11.5, 500);
        const lines = wrapped(pen, raftlab.callout(frame.page, point), WIDTH, 4);
        const wide = Math.max(...lines.map(line => pen.measureText(line).width)) + 24;
        const high = lines.length * LINE + 9;
        const tops = [row.middle - 24 - high, row.middle + 24, row.middle - 32 - 2 * high, row.middle + 32 + high];
        const starts = [x - wide / 2, x - wide + 14, x - 14, x - wide - 30, x + 30, x - 2 * wide - 30];
        const { number } = point;
        const places = tops.flatMap(top => starts.map(start => ({ top, start, wide, high, lines, number })));
        const isInside = ({ top, start }) =>
            top > AXIS - 12 && top + high < height && start > left && start + wide < width;
        const free = places.filter(each => isInside(each) && !boxes.some(other => overlap(each, other)));
        if (!free.length) return undefined;
        const cost = each => hidden(frame, each) + Math.abs(x - clamp(x, each.start, each.start + wide)) / 100;
        const box = free.reduce((best, each) => cost(each) < cost(best) ? each : best);
        boxes.push(box);
        return box;
    }

    /** Returns how much of the red lines, the points and the labels of roles a box would hide. */
    function hidden(frame, box) {
        const isInside = ([x, y]) => overlap(box, { start: x, top: y, wide: 0, high: 0 });
        const parts = Array.from({ length: 21 }, (_, part) => part / 20);
        const onLines = frame.cited.flatMap(([x, y, toX, toY]) =>
            parts.map(part => [x + part * (toX - x), y + part * (toY - y)]));
        const points = frame.page.failure.points.filter(({ lane }) => frame.rows.has(lane));
        const onPoints = points.map(({ lane, times }) => [frame.x(times.at(-1)), frame.rows.get(lane).middle]);
        const labels = frame.labels.filter(label => overlap(box, label));
        return onLines.filter(isInside).length + 8 * labels.length + 20 * onPoints.filter(isInside).length;
    }

    /** Returns the text in the box of a point. */
    raftlab.callout = (page, point) =>
        point.text ?? `${page.trace.name(point.lane)} ${summary(page.trace, point)}${effect(page, point)}`;

    /** Returns what happens at a point. A candidate asks all others at once. */
    function summary(trace, { event, events }) {
        const isRequest = other => trace.kinds[other] === Kind.SENT && trace.calls[other].type === "vote";
        const action = raftlab.action(trace, event);
        return events.filter(isRequest).length > 1 ? action.replace(/^asks S\d+ for its vote/, "asks for votes") : action;
    }

    /** Returns what a server lost at this point, or what it committed if the failure is about that. */
    function effect({ states, trace, failure }, { lane, times }) {
        if (!states || lane >= trace.servers) return "";
        const [now, before] = [states.at(lane, Math.max(...times)), states.before(lane, Math.min(...times))];
        const removed = raftlab.removed(now, before);
        if (removed) return `, and removes ${raftlab.entryRange(removed)} of term ${removed.term}`;
        const commits = failure.rule.startsWith("commit") && before && now.commit > before.commit;
        return commits ? `, and commits ${raftlab.entryRange({ first: before.commit + 1, last: now.commit })}` : "";
    }

    const overlap = (a, b) =>
        a.start < b.start + b.wide + 6 && b.start < a.start + a.wide + 6
        && a.top < b.top + b.high + 4 && b.top < a.top + a.high + 4;

    /** Breaks a text into lines. */
    function wrapped(pen, text, width, most) {
        const lines = [""];
        for (const word of text.slice(0, 300).split(" ")) {
            const longer = lines.at(-1) ? `${lines.at(-1)} ${word}` : word;
            if (pen.measureText(longer).width <= width || !lines.at(-1)) lines[lines.length - 1] = longer;
            else lines.push(word);
        }
        return lines.length <= most ? lines : [...lines.slice(0, most - 1), `${lines[most - 1]} …`];
    }

    function drawBox(frame, { top, start, wide, high, lines, number }, row, x) {
        const { pen, colours, font } = frame;
        const edge = top < row.middle ? top + high : top;
        pen.strokeStyle = colours.accent;
        pen.lineWidth = 1.2;
        pen.beginPath();
        pen.moveTo(clamp(x, start + 8, start + wide - 8), edge);
        pen.lineTo(x, row.middle);
        pen.stroke();
        pen.fillStyle = colours.surface;
        pen.beginPath();
        pen.roundRect(start, top, wide, high, 5);
        pen.fill();
        pen.stroke();
        pen.fillStyle = colours.ink;
        pen.font = font(11.5, 500);
        lines.forEach((line, place) => pen.fillText(line, start + 16, top + 16 + place * LINE));
        // If two points are close to each other, only the number tells whose box this is.
        badge(frame, start, top + high / 2, number);
    }

    /** Points to an event outside the visible period. */
    function drawPointer(frame, { number }, row, isEarlier) {
        const x = isEarlier ? frame.left + POINTER : frame.width - POINTER;
        const tip = isEarlier ? -16 : 16;
        frame.pen.fillStyle = frame.colours.accent;
        frame.pen.beginPath();
        frame.pen.moveTo(x + tip, row.middle);
        frame.pen.lineTo(x + tip / 3, row.middle - 7);
        frame.pen.lineTo(x + tip / 3, row.middle + 7);
        frame.pen.fill();
        badge(frame, x, row.middle, number);
    }
}
