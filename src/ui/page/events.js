// How the parts of the page hear of each other, and wait for each other.

/** @template [T=void] */
export class Topic {
  /** @type {((value: T) => void)[]} */
  #listeners = [];

  /** @param {(value: T) => void} listener */
  listen(listener) {
    this.#listeners.push(listener);
  }

  /** @returns {Promise<T>} */
  next() {
    return new Promise(resolve => this.listen(resolve));
  }

  /** @param {T} value */
  send(value) {
    this.#listeners.forEach(listener => listener(value));
  }
}

/**
 * Any number of calls during the work make it run once more afterwards.
 * @param {() => Promise<void>} work
 */
export function oneAtATime(work) {
  let isRunning = false, isWanted = false;
  return async () => {
    isWanted = true;
    if (isRunning) return;
    isRunning = true;
    try {
      while (isWanted) {
        isWanted = false;
        await work();
      }
    } finally {
      isRunning = false;
    }
  };
}

/**
 * Waits for work that may be cancelled, which is no error.
 * @param {Promise<void>} work
 */
export const unlessCancelled = work => work.catch(error => {
  if (error.name !== "AbortError") throw error;
});

/** @param {number} ms */
export const pause = ms => new Promise(resolve => setTimeout(resolve, ms));
