// Draws the operations of clients as bars from the call to the return.
{
    raftlab.drawOperations = frame => {
        const { trace, page } = frame;
        const cited = new Set(page.failure?.points.map(({ operation }) => operation));
        const last = new Map();
        for (const operation of trace.operations) {
            const bar = place(frame, operation);
            if (!bar) continue;
            // Bars of less than a pixel would only cover each other.
            const isCovered = bar.end - (last.get(operation.lane) ?? -Infinity) < 1 && !cited.has(operation);
            if (isCovered) continue;
            last.set(operation.lane, bar.end);
            draw(frame, operation, bar, cited.has(operation), trace.times[operation.end] === page.failure?.at);
        }
    };

    function place({ rows, xOf, left, width }, { lane, begin, end }) {
        const row = rows.get(lane);
        const start = Math.max(left, xOf(begin));
        const stop = Math.min(width, end < 0 ? width : xOf(end));
        return row && stop >= left && start <= width ? { row, start, end: stop } : undefined;
    }

    /** The operation that fails is filled. Others that the evidence cites have a frame. */
    function draw(frame, { lane, begin, text }, { row, start, end }, isCited, fails) {
        const { pen, colours, trace } = frame;
        const [length, height] = [Math.max(1.5, end - start - 1), Math.max(1, row.height - 3)];
        const isLit = frame.isLit(begin);
        pen.globalAlpha = isCited ? 1 : isLit ? 0.3 : 0.12;
        pen.fillStyle = isCited ? colours[fails ? "accent" : "accent-soft"] : colours.client;
        pen.beginPath();
        pen.roundRect(start, row.top + 1, length, height, Math.min(3, length / 2));
        pen.fill();
        Object.assign(pen, { strokeStyle: colours.accent, lineWidth: 1.5 });
        if (isCited) pen.stroke();
        pen.globalAlpha = isLit || isCited ? 1 : 0.4;
        const label = `${trace.name(lane)} ${text}`;
        if (length > 40 && height > 10) write(frame, label, start, row, length, isCited && fails);
        pen.globalAlpha = 1;
    }

    function write(frame, text, start, row, length, isInverted) {
        const { pen, colours, font } = frame;
        pen.save();
        pen.beginPath();
        pen.rect(start, row.top, length - 3, row.height);
        pen.clip();
        pen.font = font(10.5);
        pen.fillStyle = isInverted ? colours["on-accent"] : colours.ink;
        pen.fillText(text.slice(0, 200), start > frame.left ? start + 5 : raftlab.besideNumbers(frame, row, start + 5, 30), row.middle + 3.5);
        pen.restore();
    }

    /** Returns the operation at a point, or undefined. */
    raftlab.operationAt = (frame, x, y) => frame.trace.operations.find(operation => {
        const bar = place(frame, operation);
        return bar && x >= bar.start - 2 && x <= bar.end + 2 && y >= bar.row.top && y < bar.row.top + bar.row.height;
    });
}
