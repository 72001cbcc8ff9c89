// A stormglass plugin for cockatiel. The library wraps a function, so each call gives it one whose promise stays pending
// until the simulation ends the attempt. What the library has decided shows in whether it calls that function.

import { enter, sleptNanos, untilIdle } from "./simulated.js";
import { CircuitBreakerPolicy, CircuitState } from "cockatiel";
import { createInterface } from "node:readline";
import { configure } from "./policies.js";
import { Setting, SettingError } from "./settings.js";

const STATES = {
  [CircuitState.Closed]: " closed",
  [CircuitState.Open]: " open",
  [CircuitState.HalfOpen]: " half_open",
  [CircuitState.Isolated]: " open",
};

/** One execution of a policy. */
class Call {
  /** @type {{ resolve: (value: void) => void, reject: (error: Error) => void } | undefined} */
  #attempt;
  /** Stands for an `AbortSignal`, which is slow to create. The retry and the breaker read only this property. */
  #signal = { aborted: false };

  /** Whether the library has called the function, and waits for its result. */
  get isRunning() {
    return this.#attempt !== undefined;
  }

  /** @param {import("cockatiel").IPolicy} policy */
  async start(policy) {
    const result = policy.execute(() => this.#run(), /** @type {AbortSignal} */ (this.#signal));
    // The simulation knows how the call has failed.
    result.catch(() => {});
    await untilIdle();
  }

  /** @returns {Promise<void>} */
  #run() {
    return new Promise((resolve, reject) => {
      this.#attempt = { resolve, reject };
    });
  }

  /** @param {string} outcome */
  async endAttempt(outcome) {
    const attempt = this.#attempt;
    this.#attempt = undefined;
    this.#signal.aborted = outcome === "cancelled";
    if (outcome === "success" || outcome === "degraded") attempt?.resolve();
    else attempt?.reject(new Error(outcome));
    await untilIdle();
  }
}

/** One object of the protocol: a policy and its calls in flight. */
class Layer {
  /** @type {Map<string, Call>} */
  #calls = new Map();
  #policy;
  #trialsLeft = 0;

  /** @param {import("./policies.js").Configured} configured */
  constructor({ policy, trialCalls = 0 }) {
    this.#policy = policy;
    if (policy instanceof CircuitBreakerPolicy) policy.onHalfOpen(() => (this.#trialsLeft = trialCalls));
  }

  /** The end of each response, which is empty for a retry. */
  get state() {
    return this.#policy instanceof CircuitBreakerPolicy ? STATES[this.#policy.state] : "";
  }

  get #isHalfOpen() {
    return this.state === STATES[CircuitState.HalfOpen];
  }

  /** @param {string} number */
  async admit(number) {
    // cockatiel would hold this call until the trial calls have ended, but a `wait` must know its length in advance.
    if (this.#isHalfOpen && this.#trialsLeft === 0) return "reject";
    const call = new Call();
    await call.start(this.#policy);
    if (!call.isRunning) return "reject";
    if (this.#isHalfOpen) this.#trialsLeft -= 1;
    this.#calls.set(number, call);
    return "pass";
  }

  /**
   * @param {string} number
   * @param {string} outcome
   */
  async end(number, outcome) {
    const call = lookUp(this.#calls, number);
    await call.endAttempt(outcome);
    // A sleep ends at once, so a retry has already called the function again.
    if (call.isRunning) return `retry ${sleptNanos()}`;
    this.#calls.delete(number);
    return "done";
  }
}

/** @type {Map<string, Layer>} */
const layers = new Map();

/**
 * @template T
 * @param {Map<string, T>} map
 * @param {string} number
 */
function lookUp(map, number) {
  const found = map.get(number);
  if (!found) throw new Error(`there is no object or call ${number}`);
  return found;
}

/**
 * @param {string} object
 * @param {string[]} pairs
 */
function create(object, pairs) {
  try {
    const configured = configure(Setting.parse(pairs));
    const layer = new Layer(configured);
    layers.set(object, layer);
    return (configured.isRandom ? "ok random" : "ok") + layer.state;
  } catch (error) {
    if (error instanceof SettingError) return `error ${error.message}`;
    throw error;
  }
}

/**
 * @param {"admit" | "end"} verb
 * @param {Layer} layer
 * @param {string[]} words
 */
async function decide(verb, layer, [call, now, seed, outcome]) {
  enter(Number(now), BigInt(seed));
  const decision = await (verb === "admit" ? layer.admit(call) : layer.end(call, outcome));
  return decision + layer.state;
}

console.log(`stormglass-plugin 1 ${process.argv[2]}`);
for await (const line of createInterface({ input: process.stdin })) {
  const [verb, object, ...words] = line.split(" ");
  if (verb === "new") console.log(create(object, words));
  else if (verb === "admit" || verb === "end") console.log(await decide(verb, lookUp(layers, object), words));
  else if (verb === "drop") layers.delete(object);
  else throw new Error(`unknown request: ${line}`);
}
