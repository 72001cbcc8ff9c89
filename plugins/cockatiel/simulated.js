// Replaces the clock, the timers and the random numbers of this process. Import it before the library, which may keep
// a reference to them.

/** Libraries take time 0 for "never", so the clock starts a day later. A date of today would cost a float its nanoseconds. */
const EPOCH_MS = 86_400_000;
export const NANOS_PER_MS = 1e6;

let nowMs = EPOCH_MS;
let randomBits = 0n;
let sleptMs = 0;

/**
 * Sets the time and the random numbers for one request.
 * @param {number} nanos
 * @param {bigint} seed
 */
export function enter(nanos, seed) {
  nowMs = EPOCH_MS + nanos / NANOS_PER_MS;
  randomBits = seed;
  sleptMs = 0;
}

/** How long the library has slept during this request. */
export function sleptNanos() {
  return Math.round(sleptMs * NANOS_PER_MS);
}

/** Resolves when the library can go no further, because Node runs all pending promise callbacks before an immediate. */
export function untilIdle() {
  return new Promise(resolve => setImmediate(resolve));
}

Date.now = () => nowMs;

// The first number is the seed's upper 53 bits, as in the built-in layers. Further ones come from Marsaglia's xorshift.
Math.random = () => {
  const share = Number(randomBits >> 11n) / 2 ** 53;
  randomBits ^= BigInt.asUintN(64, randomBits << 13n);
  randomBits ^= randomBits >> 7n;
  randomBits ^= BigInt.asUintN(64, randomBits << 17n);
  return share;
};

/**
 * Takes every timer for a sleep, which ends at once. A library that sets timers for other purposes, such as to close a
 * breaker, needs a queue of timers for each object instead.
 * @param {() => void} wake
 * @param {number} ms
 */
function sleep(wake, ms) {
  sleptMs += ms;
  queueMicrotask(wake);
}

Object.assign(globalThis, { setTimeout: sleep });
