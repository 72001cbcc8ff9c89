// Adds, connects and removes boxes.
import { all, one } from "../../report/media/html/assets/dom.js";
import { button, closeNotice, drawn, notify, notifyOf, prose } from "./elements.js";
import { parts, selected, selectedPart, selectNext } from "./parts.js";
import { changed, editModel, outlined, pruned, undo } from "./session.js";
import { LEAST_DRAG } from "./zoom.js";

/** @typedef {import("./parts.js").Part} Part */

/** @type {string | undefined} The key of a new box, whose name can be typed as soon as it is there. */
let unnamed;
/** @type {Set<string>} The names of boxes that the outline does not have yet. */
const comingNames = new Set();

/** @param {string} stem */
function freeName(stem) {
  for (let number = 1; ; number++) {
    const name = number === 1 ? stem : stem + number;
    if (comingNames.has(name) || parts.some(part => part.name === name)) continue;
    comingNames.add(name);
    return name;
  }
}

/**
 * Users call the selected service. A queue comes with its consumer.
 * @param {string} what
 */
async function addBox(what) {
  const name = freeName(what), key = `${{ queue: "queues", users: "workloads" }[what] ?? "services"}.${name}`;
  const service = [selectedPart(), ...parts].find(part => part?.kind === "service")?.key ?? "";
  const consumer = what === "queue" && `services.${freeName("consumer")}`;
  const own = { id: `add ${key}`, value: consumer || (what === "users" ? service : what) };
  const failure = await editModel(consumer ? [{ id: `add ${consumer}`, value: "service" }, own] : [own], `${name} added`, { kind: "plain" });
  if (failure) return notifyOf("It cannot be added.", failure);
  selectNext(unnamed = key);
}

/**
 * Caches the selected call. For a service, that is its first call without a cache, or else the first such call to it.
 * @param {Outline["nodes"]} nodes
 */
async function addCache(nodes) {
  const [own, callee] = selectedPart()?.boxes ?? [];
  const open = parts.flatMap(({ kind, boxes = [] }) => kind === "call" ? [boxes] : [])
    .filter(([from, to]) => nodes[from].kind === "service" && !nodes[from].caches.some(cache => cache.callees.includes(nodes[to].name)));
  const ends = callee === undefined ? open.find(([from]) => from === own) ?? open.find(([, to]) => to === own)
    : open.find(([from, to]) => from === own && to === callee);
  if (!ends) return notify("warn", "A cache stores the responses of a call between two services. Select such an arrow that has no cache yet, or draw one first.");
  const [from, to] = ends.map(at => parts[at]);
  const failure = await editModel([{ id: `cache ${from.key}`, value: to.key }], `${from.name} caches the responses of ${to.name}`);
  if (failure) return notifyOf("The cache cannot be added.", failure);
  selectNext(from.key);
}

/**
 * @param {Part} from
 * @param {Part} to
 */
export async function connect(from, to) {
  const failure = await editModel([{ id: `connect ${from.key}`, value: to.key }], `${from.name} connected to ${to.name}`, { kind: "shape" });
  if (failure) notifyOf(`${from.name} cannot be connected to ${to.name}.`, failure);
}

/** @param {Part | undefined} part */
export async function removePart(part) {
  const failure = part?.removal && await editModel([part.removal], `${part.name} removed`, { kind: "condition" });
  if (failure) notifyOf(`${part.name} cannot be removed.`, failure);
}

/** @param {EventTarget | null} target */
function boxAt(target) {
  const key = target instanceof Element && target.closest("#diagram g.node")?.getAttribute("data-key");
  return parts.find(part => part.key === key);
}

/** @param {PointerEvent} down */
function dragArrow(down) {
  const from = boxAt(down.target), ended = new AbortController(), { signal } = ended;
  if (!from || down.button) return;
  const line = drawn("line", { x1: down.clientX, y1: down.clientY }), sheet = drawn("svg", { id: "new-arrow" });
  sheet.append(line);
  signal.onabort = () => sheet.remove();
  addEventListener("pointermove", ({ clientX, clientY }) => {
    line.x2.baseVal.value = clientX;
    line.y2.baseVal.value = clientY;
    if (Math.hypot(clientX - down.clientX, clientY - down.clientY) > LEAST_DRAG) document.body.append(sheet);
  }, { signal });
  addEventListener("pointercancel", () => ended.abort(), { signal });
  addEventListener("pointerup", ({ clientX, clientY }) => {
    // Its name may have changed meanwhile, but not its position.
    const start = parts[from.boxes?.[0] ?? 0], to = sheet.isConnected && boxAt(document.elementFromPoint(clientX, clientY));
    ended.abort();
    if (to && to !== start) connect(start, to);
  }, { signal });
}

const startNaming = () => all("#fields .of-name input")[0]?.focus();

export function enableDrawing() {
  for (const adder of all("[data-add]:not([data-add=cache])")) adder.onclick = () => addBox(adder.dataset.add ?? "");
  outlined.listen(({ outline }) => { one("[data-add=cache]").onclick = () => addCache(outline.nodes); });
  one("#diagram").onpointerdown = dragArrow;
  one("#diagram").ondblclick = event => boxAt(event.target) && startNaming();
  one("#diagram").onkeydown = ({ key }) => {
    if (key === "Delete" || key === "Backspace") removePart(selectedPart());
  };
  selected.listen(({ part }) => {
    if (!unnamed || part?.key !== unnamed) return;
    unnamed = undefined;
    comingNames.clear();
    startNaming();
  });
  const back = button("Undo", undo);
  changed.listen(() => back.isConnected && closeNotice());
  pruned.listen(removed => notify("warn", ...prose(`What no longer applies was removed, too: ${[...new Set(removed)].join(", ")}. `), back));
}
