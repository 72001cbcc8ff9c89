// Figures, as the rest of the page writes them.

/** @typedef {"ms" | "s" | "clock" | "rate" | "share" | "count" | "quantile"} Unit */

/** @param {number} v */
function threeDigits(v) {
  if (v === 0) return "0";
  const size = Math.abs(v);
  if (size < 1e-6 || size >= 1e9) return v.toExponential(2);
  return Number(v.toPrecision(3)).toLocaleString("en-US", { maximumFractionDigits: 9 });
}

/** @param {number} v */
function milliseconds(v) {
  const size = Math.abs(v);
  if (size && size < .001) return threeDigits(v * 1e6) + " ns";
  if (size && size < 1) return threeDigits(v * 1e3) + " µs";
  if (size < 1e3) return threeDigits(v) + " ms";
  if (size < 120e3) return threeDigits(v / 1e3) + " s";
  return size < 7200e3 ? threeDigits(v / 60e3) + " min" : threeDigits(v / 3600e3) + " h";
}

/** @param {number} seconds */
function clock(seconds) {
  const t = Math.round(seconds * 1e3) / 1e3, hours = Math.floor(t / 3600), minutes = Math.floor(t / 60) % 60;
  /** @param {number} n */
  const two = n => String(n).padStart(2, "0");
  const fraction = t % 1 ? (t % 1).toFixed(3).slice(1).replace(/0+$/, "") : "";
  return (hours ? hours + ":" + two(minutes) : minutes) + ":" + two(Math.floor(t % 60)) + fraction;
}

/** @type {Record<Unit, (v: number) => string>} */
const FORMATS = {
  ms: milliseconds,
  s: v => v === 0 ? "0 s" : milliseconds(v * 1e3),
  clock,
  rate: v => threeDigits(v) + "/s",
  share: v => (v > .99 && v < 1 ? Number((v * 100).toFixed(4)) : threeDigits(v * 100)) + " %",
  count: threeDigits,
  quantile: v => "p" + Number((100 - 100 / v).toPrecision(6)),
};

/**
 * @param {Unit} unit
 * @param {number | null | undefined} value
 */
export const formatted = (unit, value) => value === null || value === undefined ? "–" : FORMATS[unit](value);
