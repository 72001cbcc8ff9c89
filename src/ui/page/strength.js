// Finds a size at which a new fault does harm. No fixed size does: a service at 5 % utilization hardly notices a factor of 4.
import { button, closeNotice, notify, prose } from "./elements.js";
import { askAbout, askToEdit, changed, model } from "./session.js";

/** A loss of availability that shows in the charts. It is a tenth of the requests while a fault of the page lasts. */
const CLEAR_LOSS = .01;

let strengthSearch = new AbortController();

function stopStrengthSearch() {
  strengthSearch.abort();
}
changed.listen(stopStrengthSearch);

/**
 * @param {View} before
 * @param {View} after
 */
const isHarmed = (before, after) => (after.needs_cure && !before.needs_cure)
  || Object.entries(before.availability).some(([workload, share]) => after.availability[workload] <= share - CLEAR_LOSS);

/**
 * Tries each size with one replication.
 * @param {Action} action
 * @returns {Promise<Change>} the mildest that does harm, or else the last. It rejects if the user cancels, or changes the model.
 */
export async function harmfulChange({ id, value, stronger }) {
  if (!stronger.length) return { id, value };
  stopStrengthSearch();
  const { signal } = strengthSearch = new AbortController(), about = { ...model }, stop = button("Cancel", stopStrengthSearch);
  notify("warn", "Finding a slowdown that users notice… ", stop);
  signal.onabort = () => stop.isConnected && notify("warn", "The fault was not added.");
  const before = await askAbout("view", {}, about, { signal }), changes = [value, ...stronger].map(size => ({ id, value: size }));
  for (const change of changes) {
    const edited = await askToEdit([change], about, { signal });
    const after = edited.error ? edited : await askAbout("view", {}, { ...about, text: edited.result.text }, { signal });
    signal.throwIfAborted();
    // An error comes again when the change is applied, and is shown then.
    if (before.error || after.error || isHarmed(before.result, after.result)) {
      closeNotice();
      return change;
    }
  }
  notify("warn", ...prose("Even this slowdown fails hardly any more requests. It stretches `compute` steps, but not `wait` steps, and a fallback or a queue can hide it."));
  return changes[stronger.length];
}
