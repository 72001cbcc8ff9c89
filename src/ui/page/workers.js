// Asks the engine that the page contains. Each message has a worker to itself, and is cancelled by ending that.
import { bytesOfText, failure, unpack } from "./bytes.js";

/** A worker keeps its memory; one with more bytes than this is ended. */
const MAX_IDLE_MEMORY = 256 << 20;
const MAX_IDLE_WORKERS = 3;

/** @type {Worker[]} The last one has the most recent replications. */
const idleWorkers = [];
const engineElement = document.getElementById("engine");
const workerUrl = URL.createObjectURL(new Blob([document.getElementById("worker")?.textContent ?? ""]));
const compiledEngine = engineElement &&
  unpack(bytesOfText(engineElement.textContent, Number(engineElement.dataset.bytes)), Infinity).then(bytes => WebAssembly.compile(bytes));

export const hasEngine = Boolean(engineElement);

/** @param {{crash: string, isFull?: boolean}} end */
const crashed = ({ crash, isFull }) => isFull
  ? failure("too_large", "the run needs more memory than a page has", "lower the load, limit the queues, or use `stormglass run`")
  : failure("bug", `the engine has crashed: ${crash}`, "this is a bug in stormglass; please report it with the model");

/**
 * @param {Uint8Array} message
 * @param {import("./transport.js").AskOptions} options
 * @returns {Promise<Reply>}
 */
export async function askWorker(message, { signal, onProgress }) {
  const module = await compiledEngine;
  signal?.throwIfAborted();
  const worker = idleWorkers.pop() ?? new Worker(workerUrl), finished = new AbortController();
  let isReusable = false;
  try {
    return await new Promise((resolve, reject) => {
      signal?.addEventListener("abort", () => reject(signal.reason), { signal: finished.signal });
      worker.onerror = event => resolve(crashed({ crash: event.message }));
      worker.onmessage = ({ data }) => {
        if ("fraction" in data) return onProgress?.(data.fraction, data.soFar);
        isReusable = data.memory <= MAX_IDLE_MEMORY;
        resolve("reply" in data ? JSON.parse(data.reply) : crashed(data));
      };
      worker.postMessage({ module, message });
    });
  } finally {
    finished.abort();
    if (isReusable && idleWorkers.length < MAX_IDLE_WORKERS) idleWorkers.push(worker);
    else worker.terminate();
  }
}
