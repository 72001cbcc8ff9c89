// Reads values off charts, zooms them, and hides curves.
import { scale, unscale } from "./axes.js";
import { placeBandNames, redraw, xOf } from "./curves.js";
import { all, make, one } from "./dom.js";
import { formatted } from "./figures.js";

/** @typedef {import("./axes.js").Axis} Axis */
/** @typedef {import("./curves.js").Values} Values */
/**
 * The data of a chart; `plot/data.rs` explains the names.
 * @typedef {{k: string, x?: number[], y: Values, lo?: Values, hi?: Values, m?: number[]}} Curve
 * @typedef {{g?: string, w: number, x: Axis, y: Axis, c: Curve[], b?: [string, number, number][]}} PlotData
 */
/**
 * @typedef {object} Plot
 * @property {PlotData} spec
 * @property {Axis} x the range that is shown
 * @property {Axis} y
 * @property {boolean[]} shown by curve
 * @property {number | null} at where the values are read
 * @property {Plot[]} group those with the same x axis, itself included
 * @property {HTMLElement} figure
 * @property {HTMLElement} area
 * @property {HTMLElement} cross
 * @property {HTMLElement[]} keys
 * @property {{x: Element[], y: Element[]}} whole the labels that the axes came with
 */

/**
 * @param {ParentNode} root
 * @param {PlotData[]} data
 */
export function enableCharts(root, data) {
  const plots = all("figure[data-plot]", root).map(figure => plotOf(figure, data[Number(figure.dataset.plot)]));
  for (const plot of plots) {
    plot.group = plot.spec.g ? plots.filter(other => other.spec.g === plot.spec.g) : [plot];
    followPointer(plot);
    followKeys(plot);
    new ResizeObserver(() => requestAnimationFrame(() => placeBandNames(plot.area, plot.x))).observe(plot.area);
    placeBandNames(plot.area, plot.x);
  }
  return plots;
}

/**
 * @param {HTMLElement} figure
 * @param {PlotData} spec
 * @returns {Plot}
 */
function plotOf(figure, spec) {
  const area = one(".plot", figure);
  const cross = area.appendChild(make("div", { className: "cross", hidden: true }, make("em")));
  const whole = { x: all(".x > *", figure), y: all(".y > *", figure) };
  const shown = spec.c.map(() => true);
  return { spec, x: spec.x, y: spec.y, shown, at: null, group: [], figure, area, cross, keys: all(".key", figure), whole };
}

/**
 * The position of the value of a curve that is closest to `x`.
 * @param {Plot} plot
 * @param {number} c
 * @param {number} x
 */
function nearest(plot, c, x) {
  const { length } = plot.spec.c[c].y;
  if (!plot.spec.c[c].x) return Math.max(0, Math.min(length - 1, Math.floor(x / plot.spec.w)));
  const at = scale(plot.spec.x);
  /** @param {number} i */
  const distance = i => Math.abs(at(xOf(plot, c, i)) - at(x));
  let best = 0;
  for (let i = 1; i < length; i++) if (distance(i) < distance(best)) best = i;
  return best;
}

/**
 * Shows the values at `x` in a chart and its group.
 * @param {Plot} plot
 * @param {number | null} x
 */
export function readAt(plot, x) {
  for (const each of plot.group) {
    const share = x === null ? -1 : scale(each.x)(x);
    const at = each.at = share >= 0 && share <= 1 ? x : null;
    each.cross.hidden = at === null;
    each.keys.forEach((key, c) => {
      one("b", key).textContent = at === null ? "" : formatted(each.spec.y.u, each.spec.c[c].y[nearest(each, c, at)]);
    });
    if (at === null) continue;
    each.cross.style.left = share * 100 + "%";
    const bands = (each.spec.b ?? []).filter(([, from, to]) => at >= from && at <= to).map(([name]) => name);
    Object.assign(one("em", each.cross), {
      hidden: each !== plot,
      textContent: [formatted(each.x.u, at), ...bands].join(" · "),
      className: share < .12 ? "l" : share > .88 ? "r" : "",
    });
  }
}

/**
 * Shows a range in a chart and its group; without one, everything.
 * @param {Plot} plot
 * @param {{lo: number, hi: number}} [range]
 */
export function zoom(plot, range) {
  for (const each of plot.group) {
    each.x = range ? { ...each.spec.x, lo: range.lo, hi: range.hi } : each.spec.x;
    redraw(each);
    all("button.reset", each.figure).forEach(button => { button.hidden = !range; });
  }
}

/** @param {Plot} plot */
function followPointer(plot) {
  const { area } = plot;
  const drag = area.appendChild(make("div", { className: "drag", hidden: true }));
  /** @param {PointerEvent} event */
  const shareAt = event => {
    const box = area.getBoundingClientRect();
    return Math.max(0, Math.min(1, (event.clientX - box.left) / box.width));
  };
  /** @type {number | null} */
  let from = null;
  area.addEventListener("pointerdown", event => {
    if (event.button !== 0 || event.pointerType !== "mouse") return;
    from = shareAt(event);
    area.setPointerCapture(event.pointerId);
  });
  area.addEventListener("pointermove", event => {
    const to = shareAt(event);
    readAt(plot, unscale(plot.x)(to));
    if (from === null) return;
    drag.hidden = Math.abs(to - from) < .005;
    drag.style.left = Math.min(from, to) * 100 + "%";
    drag.style.width = Math.abs(to - from) * 100 + "%";
  });
  area.addEventListener("pointerup", event => {
    const to = shareAt(event), at = unscale(plot.x);
    if (from !== null && Math.abs(to - from) > .01) zoom(plot, { lo: at(Math.min(from, to)), hi: at(Math.max(from, to)) });
    from = null;
    drag.hidden = true;
  });
  area.addEventListener("pointerleave", () => { if (from === null) readAt(plot, null); });
  area.addEventListener("dblclick", () => zoom(plot));
}

/** @param {Plot} plot */
function followKeys(plot) {
  plot.figure.addEventListener("keydown", event => {
    if (event.target !== plot.figure) return;
    const step = { ArrowLeft: -.01, ArrowRight: .01 }[event.key];
    if (step) {
      const at = plot.at === null ? .5 : scale(plot.x)(plot.at);
      readAt(plot, unscale(plot.x)(Math.max(0, Math.min(1, at + step))));
      event.preventDefault();
    } else if (event.key === "Escape") {
      readAt(plot, null);
      zoom(plot);
    }
  });
  plot.figure.querySelector("button.reset")?.addEventListener("click", () => zoom(plot));
  plot.keys.forEach((key, c) => key.addEventListener("click", () => {
    plot.shown[c] = !plot.shown[c];
    if (!plot.shown.some(Boolean)) plot.shown.fill(true);
    plot.keys.forEach((each, i) => each.setAttribute("aria-pressed", String(plot.shown[i])));
    redraw(plot);
  }));
}
