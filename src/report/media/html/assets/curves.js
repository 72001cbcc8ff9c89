// Draws a chart again, for another range or with fewer curves.
import { scale, ticks } from "./axes.js";
import { all, make, one } from "./dom.js";

/** @typedef {import("./axes.js").Axis} Axis */
/** @typedef {import("./charts.js").Plot} Plot */
/** @typedef {(number | null)[]} Values */
/** @typedef {(number[] | null)[]} Points */

// Places in a plot run from 0 to WIDE, and from 0, the top, to HIGH.
const WIDE = 4000, HIGH = 1000;

/**
 * The x of value `i` of curve `c`.
 * @param {Plot} plot
 * @param {number} c
 * @param {number} i
 */
export const xOf = (plot, c, i) => plot.spec.c[c].x?.[i] ?? (i + .5) * plot.spec.w;

/**
 * The values of each curve as they are drawn: stacked ones lie on those before them.
 * @param {Plot} plot
 * @returns {{top: Values, base?: Values}[]}
 */
function heights(plot) {
  /** @type {number[] | undefined} */
  let below;
  return plot.spec.c.map((curve, c) => {
    if (curve.k !== "stack") return { top: curve.y };
    const base = below ?? curve.y.map(() => 0);
    below = curve.y.map((v, i) => base[i] + (plot.shown[c] ? v ?? 0 : 0));
    return { top: below, base };
  });
}

/**
 * The range of what is shown; an axis from zero begins there again.
 * @param {Plot} plot
 * @returns {Axis}
 */
function fitted(plot) {
  const { x, y } = plot.spec;
  if (y.fix || (plot.shown.every(Boolean) && plot.x.lo === x.lo && plot.x.hi === x.hi)) return y;
  let most = -Infinity, least = Infinity;
  heights(plot).forEach(({ top }, c) => plot.shown[c] && top.forEach((v, i) => {
    const at = xOf(plot, c, i);
    if (v === null || at < plot.x.lo || at > plot.x.hi) return;
    most = Math.max(most, v);
    least = Math.min(least, v);
  }));
  if (!(most > 0)) return y;
  if (y.log) return least > 0 ? { ...y, lo: least / 1.3, hi: most * 1.3 } : y;
  return y.lo === 0 ? { ...y, hi: most * 1.08 } : { ...y, lo: least - (most - least || 1e-4) * .1, hi: most };
}

/**
 * The places of a curve's values; amounts over windows are steps, a window wide each.
 * @param {Plot} plot
 * @param {number} c
 * @param {Values} values
 * @returns {Points}
 */
function places(plot, c, values, isStepped = false) {
  const sx = scale(plot.x), sy = scale(plot.y), { w } = plot.spec;
  return values.flatMap((v, i) => {
    if (v === null) return /** @type {Points} */ ([null]);
    const y = Math.round(HIGH - Math.max(-.2, Math.min(1.2, sy(v))) * HIGH);
    return (isStepped ? [i * w, (i + 1) * w] : [xOf(plot, c, i)]).map(x => [Math.round(sx(x) * WIDE), y]);
  });
}

/**
 * @param {Points} points
 * @param {boolean} isDotted
 */
const linePath = (points, isDotted) =>
  points.map((p, i) => p && (points[i - 1] && !isDotted ? "L" + p.join(" ") : "M" + p.join(" ") + "h0")).join("");

/**
 * @param {Points} top
 * @param {Points} base
 */
function areaPath(top, base) {
  const corners = [...top, ...base.reverse()].filter(p => p !== null);
  return corners.length ? "M" + corners.map(p => p.join(" ")).join("L") + "Z" : "";
}

/**
 * @param {Plot} plot
 * @param {number} c
 * @param {DOMStringMap} role `m` for the marks of missed objectives, `r` for the ribbon
 * @param {{top: Values, base?: Values}} height
 */
function curvePath(plot, c, role, { top, base }) {
  const { k, x, m = [], lo = [], hi = [] } = plot.spec.c[c];
  if ("m" in role) {
    const points = places(plot, c, top);
    return linePath(m.map(i => points[i]), true);
  }
  if ("r" in role) return areaPath(places(plot, c, hi), places(plot, c, lo));
  if (k !== "stack" && k !== "area") return linePath(places(plot, c, top), k === "dots");
  return areaPath(places(plot, c, top.map(v => v ?? 0), !x), places(plot, c, base ?? top.map(() => 0), !x));
}

/**
 * The labels of an axis, placed from one side.
 * @param {Axis} axis
 * @param {"left" | "bottom"} side
 * @param {number} many
 */
export function tickLabels(axis, side, many) {
  return ticks(axis, many).map(([value, text]) => {
    const share = scale(axis)(value);
    const label = make("span", { className: side === "left" && share > .97 ? "end" : "" }, text);
    label.style[side] = share * 100 + "%";
    return label;
  });
}

/** @param {Plot} plot */
export function redraw(plot) {
  plot.y = fitted(plot);
  const tops = heights(plot), sx = scale(plot.x), sy = scale(plot.y);
  for (const path of all("path[data-c]", plot.area)) {
    const c = Number(path.dataset.c);
    path.style.display = plot.shown[c] ? "" : "none";
    path.setAttribute("d", curvePath(plot, c, path.dataset, tops[c]));
  }
  for (const [name, side, many] of /** @type {const} */ ([["x", "left", 8], ["y", "bottom", 4]])) {
    const isWhole = plot[name].lo === plot.spec[name].lo && plot[name].hi === plot.spec[name].hi;
    plot.figure.querySelector("." + name)?.replaceChildren(...isWhole ? plot.whole[name] : tickLabels(plot[name], side, many));
  }
  const levels = all(".y span", plot.figure).map(label => Math.round(HIGH - parseFloat(label.style.bottom) / 100 * HIGH));
  if (levels.length) one("path.grid", plot.area).setAttribute("d", levels.map(y => `M0 ${y}H${WIDE}`).join(""));
  const bands = all("rect", plot.area);
  plot.spec.b?.forEach(([, a, b], i) => {
    const from = sx(Math.max(plot.x.lo, a)), to = sx(Math.min(plot.x.hi, b));
    bands[i].style.display = a > plot.x.hi || b < plot.x.lo ? "none" : "";
    bands[i].setAttribute("x", String(from * WIDE));
    bands[i].setAttribute("width", String(Math.max(4, (to - from) * WIDE)));
  });
  for (const rule of all(".rule", plot.area)) {
    for (const end of ["y1", "y2"]) rule.setAttribute(end, String(HIGH - sy(Number(rule.dataset.y)) * HIGH));
  }
  placeBandNames(plot.area, plot.x);
}

/**
 * Names of bands are above the plot, without overlaps: from the right, each in the first row that is free.
 * @param {HTMLElement} area
 * @param {Axis} axis
 */
export function placeBandNames(area, axis) {
  const names = all(".bands span", area);
  if (!names.length) return;
  const wide = area.clientWidth, free = [wide, wide, wide];
  let most = 0;
  names.forEach(name => { name.hidden = false; });
  for (const name of names.reverse()) {
    const share = scale(axis)(Number(name.dataset.x)), width = name.offsetWidth;
    const left = Math.max(0, Math.min(share * wide, wide - width)), row = free.findIndex(end => left + width <= end);
    name.hidden = row < 0 || share > 1 || share < 0;
    if (name.hidden) continue;
    free[row] = left - 10;
    most = Math.max(most, row);
    name.style.left = left + "px";
    name.style.setProperty("--row", String(row));
  }
  area.style.setProperty("--rows", String(most + 1));
}
