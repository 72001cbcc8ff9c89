// Builds cockatiel's policies from settings that have the names of its functions, classes and options.

import * as cockatiel from "cockatiel";

/** @import { Setting } from "./settings.js" */

/**
 * @typedef {object} Configured
 * @property {cockatiel.RetryPolicy | cockatiel.CircuitBreakerPolicy} policy
 * @property {boolean} isRandom
 * @property {number} [trialCalls] How many calls a half-open breaker lets through.
 */

/** @typedef {{ factory: cockatiel.IBackoffFactory<unknown>, isRandom: boolean }} Backoff */

const FAILURES = ["timeout", "rejected", "unavailable", "error", "conflict", "aborted", "cancelled"];
const GENERATORS = /** @type {const} */ ([
  "decorrelatedJitterGenerator", "fullJitterGenerator", "halfJitterGenerator", "noJitterGenerator",
]);

/** @param {Setting} settings */
export function configure(settings) {
  const configured = settings.variant({ retry, circuitBreaker });
  settings.refuseUnread();
  return configured;
}

/**
 * @param {Setting} options
 * @returns {Configured}
 */
function retry(options) {
  const backoffSetting = options.optional("backoff");
  const pause = backoffSetting && backoff(backoffSetting);
  // cockatiel would retry without limit. Against a layer that rejects at once, simulated time would then stand still.
  const maxAttempts = options.required("maxAttempts").integer(0);
  return {
    policy: cockatiel.retry(handled(options), { maxAttempts, backoff: pause?.factory }),
    isRandom: pause?.isRandom ?? false,
  };
}

/**
 * @param {Setting} options
 * @returns {Configured}
 */
function circuitBreaker(options) {
  const pause = backoff(options.required("halfOpenAfter"));
  const sampling = options.optional("halfOpenSampling");
  const halfOpenSampling = sampling && {
    calls: sampling.required("calls").integer(1),
    threshold: share(sampling.required("threshold")),
  };
  return {
    policy: cockatiel.circuitBreaker(handled(options), {
      halfOpenAfter: pause.factory,
      halfOpenSampling,
      breaker: breaker(options.required("breaker")),
    }),
    isRandom: pause.isRandom,
    trialCalls: halfOpenSampling?.calls ?? 1,
  };
}

/**
 * The failures that a policy handles. The message of each error is its outcome.
 * @param {Setting} options
 */
function handled(options) {
  const outcomes = options.optional("handleWhen")?.list().map(outcome => outcome.oneOf(FAILURES));
  if (!outcomes) return cockatiel.handleAll;
  return cockatiel.handleWhen(error => error instanceof Error && outcomes.includes(error.message));
}

/** @param {Setting} setting */
function share(setting) {
  if (setting.number() >= 1) throw setting.error("expected less than 100%");
  return setting.number();
}

/** @param {Setting} setting */
function breaker(setting) {
  /** @type {Record<string, (options: Setting) => cockatiel.IBreaker>} */
  const classes = {
    ConsecutiveBreaker: threshold => new cockatiel.ConsecutiveBreaker(threshold.integer(1)),
    CountBreaker: options => new cockatiel.CountBreaker({
      threshold: share(options.required("threshold")),
      size: options.required("size").integer(1),
      minimumNumberOfCalls: options.optional("minimumNumberOfCalls")?.integer(1),
    }),
    SamplingBreaker: options => new cockatiel.SamplingBreaker({
      threshold: share(options.required("threshold")),
      duration: options.required("duration").milliseconds(),
      minimumRps: options.optional("minimumRps")?.number(),
    }),
  };
  try {
    return setting.variant(classes);
  } catch (error) {
    // The constructors have checks of their own.
    throw error instanceof RangeError ? setting.error(error.message) : error;
  }
}

/**
 * A duration stands for a `ConstantBackoff`.
 * @param {Setting} setting
 * @returns {Backoff}
 */
function backoff(setting) {
  if (!setting.isMap) return constantBackoff(setting);
  return setting.variant({
    ConstantBackoff: constantBackoff,
    IterableBackoff: iterableBackoff,
    ExponentialBackoff: exponentialBackoff,
  });
}

/**
 * @param {Setting} interval
 * @returns {Backoff}
 */
function constantBackoff(interval) {
  return { factory: new cockatiel.ConstantBackoff(interval.milliseconds()), isRandom: false };
}

/**
 * @param {Setting} durations
 * @returns {Backoff}
 */
function iterableBackoff(durations) {
  return { factory: new cockatiel.IterableBackoff(durations.list().map(each => each.milliseconds())), isRandom: false };
}

/**
 * @param {Setting} options
 * @returns {Backoff}
 */
function exponentialBackoff(options) {
  const generator = options.optional("generator")?.oneOf(GENERATORS);
  const values = {
    generator: generator && cockatiel[generator],
    initialDelay: options.optional("initialDelay")?.milliseconds(),
    maxDelay: options.optional("maxDelay")?.milliseconds(),
    exponent: options.optional("exponent")?.number(),
  };
  // An undefined option would replace cockatiel's default.
  const given = Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
  return { factory: new cockatiel.ExponentialBackoff(given), isRandom: generator !== "noJitterGenerator" };
}
