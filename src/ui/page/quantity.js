// Values as people type them, and the next larger or smaller one.

const NANOSECONDS = { ns: 1, us: 1e3, ms: 1e6, s: 1e9, m: 60e9, h: 3600e9, d: 86_400e9 };
/** Each stop is about a quarter above the one before. */
const COUNTS = [1, 2, 3, ...Array.from({ length: 90 }, (_, at) => [4, 5, 6][at % 3] * 2 ** Math.floor(at / 3))];
export const ROUND_NUMBERS = Array.from({ length: 90 }, (_, at) => Number(`${[1, 1.5, 2, 3, 4, 5, 6, 8][at % 8]}e${(at >> 3) - 2}`));
export const PERCENTS = [1, 2, 5, 10, 20, 30, 40, 50, 60, 70, 80, 90, 95, 98, 99, 99.5, 99.9, 99.95, 99.99];

/**
 * As a model has it: `30 ms` is `30ms`, and a bare number has the unit of the old value.
 * @param {Control["kind"]} kind
 * @param {string} typed
 * @param {string} old
 */
export function normalized(kind, typed, old) {
  if (kind === "text") return typed.trim();
  if (kind === "name") return typed.trim().replace(/\s+/g, "-");
  const value = typed.trim().replace(/(?<=\d)\s+(?=[a-zµ%/×])/g, "").replace("µs", "us").replace("×", "x").replace(/(?<=\d)min$/, "m");
  if (!/^[\d.]+$/.test(value)) return value;
  if (kind === "duration") return value + (old.match(/[a-z]+$/)?.[0] ?? "ms");
  if (kind === "rate") return value + (old.match(/\/\w+$|x$/)?.[0] ?? "/s");
  return kind === "share" && Number(value) >= 1 ? value + "%" : value;
}

/**
 * @param {Control["kind"]} kind
 * @param {string} value
 * @param {boolean} isUp
 */
export function stepped(kind, value, isUp) {
  /** @type {(stops: number[], old: number) => number} */
  const next = (stops, old) => (isUp ? stops.find(stop => stop > old) : stops.findLast(stop => stop < old)) ?? old;
  const number = parseFloat(value);
  if (!value) return kind === "duration" ? "1s" : kind === "share" ? "99%" : "10";
  if (Number.isNaN(number)) return value;
  if (kind === "count") return String(next(COUNTS, number));
  if (kind === "share") return next(PERCENTS, value.endsWith("%") ? number : 100 * number) + "%";
  if (kind === "rate") return value.replace(/^[\d.]+/, String(next(ROUND_NUMBERS, number)));
  const terms = [...value.matchAll(/([\d.]+)(ns|us|ms|s|m|h|d)/g)];
  const old = terms.reduce((sum, [, count, unit]) => sum + Number(count) * NANOSECONDS[/** @type {"s"} */ (unit)], 0);
  const [unit, size] = Object.entries(NANOSECONDS).findLast(([, size]) => isUp ? old >= size : old > size) ?? ["ms", 1e6];
  return old ? next(ROUND_NUMBERS, old / size) + unit : "1ms";
}
