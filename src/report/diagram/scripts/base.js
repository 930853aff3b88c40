// Helpers for all other scripts. Every script adds its classes and functions to the object `raftlab`.
const raftlab = {};
window.raftlab = raftlab;

{
    /** Formats an instant in microseconds as the trace does: 029.878012. */
    raftlab.clock = micros => (micros / 1e6).toFixed(6).padStart(10, "0");

    /** Formats a duration in microseconds with three digits: 26.1 ms. */
    raftlab.duration = micros => {
        const [unit, name] = micros < 1e3 ? [1, "µs"] : micros < 1e6 ? [1e3, "ms"] : [1e6, "s"];
        return `${Number((micros / unit).toPrecision(3))} ${name}`;
    };

    raftlab.clamp = (value, low, high) => Math.max(low, Math.min(high, value));

    /** Returns the first position in a sorted array whose value is at least `value`. */
    raftlab.lowerBound = (sorted, value) => {
        let [low, high] = [0, sorted.length];
        while (low < high) {
            const middle = (low + high) >> 1;
            if (sorted[middle] < value) low = middle + 1;
            else high = middle;
        }
        return low;
    };

    raftlab.byId = id => document.getElementById(id);

    /** Creates an element. Children are elements or text. Text is never parsed as HTML. */
    raftlab.element = (tag, properties = {}, ...children) => {
        const { dataset = {}, ...others } = properties;
        const element = Object.assign(document.createElement(tag), others);
        Object.assign(element.dataset, dataset);
        element.append(...children);
        return element;
    };

    const COLOURS = [
        "page", "surface", "line", "ink", "soft", "faint", "accent", "accent-soft", "on-accent", "vote", "append",
        "snapshot", "client", "other", "follower", "on-role",
    ];

    /** Returns the page's current colours, for drawing on a canvas. */
    raftlab.colours = () => {
        const probe = raftlab.element("i");
        document.body.append(probe);
        const colours = {};
        for (const name of COLOURS) {
            probe.style.color = `var(--${name})`;
            colours[name] = getComputedStyle(probe).color;
        }
        probe.remove();
        return colours;
    };

    /** Gives a canvas as many pixels as the screen shows, and returns its context and its size in CSS pixels. */
    raftlab.fit = canvas => {
        const { clientWidth: width, clientHeight: height } = canvas;
        const ratio = window.devicePixelRatio || 1;
        const [wide, high] = [Math.round(width * ratio), Math.round(height * ratio)];
        if (canvas.width !== wide || canvas.height !== high) Object.assign(canvas, { width: wide, height: high });
        const pen = canvas.getContext("2d");
        pen.setTransform(ratio, 0, 0, ratio, 0, 0);
        pen.clearRect(0, 0, width, height);
        return { pen, width, height };
    };

    /** Returns the text that is embedded in a script element as gzip in base64. */
    raftlab.embedded = async id => {
        const data = raftlab.byId(id).textContent.trim();
        if (!data) return "";
        const stream = new Blob([bytes(data)]).stream().pipeThrough(new DecompressionStream("gzip"));
        return new Response(stream).text();
    };

    function bytes(base64) {
        if (Uint8Array.fromBase64) return Uint8Array.fromBase64(base64);
        const binary = atob(base64);
        const result = new Uint8Array(binary.length);
        for (let i = 0; i < binary.length; i++) result[i] = binary.charCodeAt(i);
        return result;
    }
}
