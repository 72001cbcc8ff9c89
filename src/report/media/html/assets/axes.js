// Positions on an axis, and its ticks.
import { formatted } from "./figures.js";

/**
 * The names are those of `plot/data.rs`.
 * @typedef {{u: import("./figures.js").Unit, lo: number, hi: number, log?: boolean, fix?: boolean, t?: [number, string][]}} Axis
 */

const CLOCK_STEPS = [5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 14400, 86400];

/**
 * From a value to its share of the axis.
 * @param {Axis} axis
 * @returns {(value: number) => number}
 */
export const scale = ({ lo, hi, log }) => log
  ? v => (Math.log(Math.max(v, lo)) - Math.log(lo)) / (Math.log(hi) - Math.log(lo))
  : v => (v - lo) / (hi - lo);

/**
 * @param {Axis} axis
 * @returns {(share: number) => number}
 */
export const unscale = ({ lo, hi, log }) => log
  ? s => Math.exp(Math.log(lo) + s * (Math.log(hi) - Math.log(lo)))
  : s => lo + s * (hi - lo);

/**
 * About `many` round values, and what is written at them.
 * @param {Axis} axis
 * @param {number} many
 * @returns {[number, string][]}
 */
export function ticks(axis, many) {
  const range = axis.hi - axis.lo;
  /** @param {number} v */
  const inside = v => v >= axis.lo - range * 1e-3 && v <= axis.hi + range * 1e-3;
  const own = (axis.t ?? []).filter(([value]) => inside(value));
  if (own.length > 1) return own;
  const powers = axis.log ? logTicks(axis).filter(inside) : [];
  if (powers.length > 1) return powers.map(v => [v, formatted(axis.u, v)]);
  const rough = range / many, power = 10 ** Math.floor(Math.log10(rough));
  const isClock = axis.u === "clock" ? range > 20 : axis.u === "s" && range > 120;
  const step = isClock ? CLOCK_STEPS.find(s => s >= rough) ?? 604800
    : ([1, 2, 2.5, 5].find(lead => lead * power >= rough * .999) ?? 10) * power;
  const values = [];
  for (let i = Math.ceil(axis.lo / step - 1e-9); i * step <= axis.hi + step * 1e-9; i++) values.push(i * step + 0); // not -0
  return values.map(v => [v, tickText(axis, v, step)]);
}

/** @param {Axis} axis */
function logTicks({ lo, hi }) {
  const values = [];
  for (let p = Math.floor(Math.log10(lo)); p <= Math.ceil(Math.log10(hi)); p++) {
    for (const lead of hi / lo > 3e3 ? [1] : [1, 2, 5]) values.push(lead * 10 ** p);
  }
  return values;
}

/**
 * A tick's value in as many digits as tell it from the next one.
 * @param {Axis} axis
 * @param {number} v
 * @param {number} step
 */
function tickText(axis, v, step) {
  const range = axis.hi - axis.lo;
  if (axis.u === "quantile" || (axis.u === "clock" && range > 20)) return formatted(axis.u, v);
  if (axis.u === "s" && range > 120) return v > 0 && v % 60 === 0 && v < 7200 ? v / 60 + " min" : formatted("s", v);
  const ms = axis.u === "s" ? 1e3 : 1, top = axis.hi * ms;
  /** @type {Record<string, [number, string]>} */
  const plain = { share: [100, " %"], rate: [1, "/s"], count: [1, ""], clock: [1, " s"] };
  const [by, unit] = plain[axis.u] ?? (top > 2000 ? [ms / 1e3, " s"] : top < 2 ? [ms * 1e3, " µs"] : [ms, " ms"]);
  let digits = 0;
  for (let s = step * by; digits < 9 && Math.abs(s - Math.round(s)) > 1e-6 * Math.max(s, 1); s *= 10) digits++;
  const style = { minimumFractionDigits: digits, maximumFractionDigits: digits, useGrouping: Math.abs(v * by) >= 1e4 };
  return (v * by).toLocaleString("en-US", style) + unit;
}
