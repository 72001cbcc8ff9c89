// Sends a model on, as a link or a file, and opens what was sent.
import { make, one } from "../../report/media/html/assets/dom.js";
import { button, download, listOf, notify, notifyOf, prose } from "./elements.js";
import { pngFile, svgFile } from "./picture.js";
import { comparedSteps } from "./runs.js";
import { askAbout, changesOf, model, modelOf } from "./session.js";
import { entryInWords, variantName } from "./subject.js";
import { exportPage, start, toLink } from "./transport.js";
import { diagramSvg } from "./zoom.js";

/** The reader sees the difference, too: this file has the changes in one line, and then the text before them. */
const HISTORY_FILE = "as-opened.txt";
/** The caveats of those changes, one per line. */
const CAVEATS_FILE = "as-opened.caveats";
/** What is selected, as JSON. */
const SELECTION_FILE = "as-opened.selection";

/** The name of the model's file, without folder and ending. */
export const fileStem = () => model.name.replace(/^.*[/\\]|\.[^.]*$/g, "") || "model";

/**
 * The files of configuration that a model was imported from, which it lists in a comment.
 * @param {string} text
 */
export const sourceNames = text => [...text.matchAll(/^# {3}(?:file|found|part) \S+ (.+)$/gm)].map(([, name]) => name);

/**
 * The model as it is passed on: of its tables, only the columns that it reads.
 * @returns {Promise<import("./transport.js").Packed | {error: Failure}>}
 */
async function packed() {
  const { name, text, title, selected } = model, steps = comparedSteps(true);
  const tables = Object.keys(model.files).length ? await askAbout("tables", { before: steps[0]?.text }, { name, text, files: model.files }) : undefined;
  if (tables?.error) return { error: tables.error };
  const files = { ...tables?.result.files, ...selected && { [SELECTION_FILE]: JSON.stringify(selected) } };
  if (!steps.length) return { name, text, title, files };
  const changes = changesOf(steps).join(" · "), caveats = steps.flatMap(step => step.caveats ?? []).join("\n");
  return { name, text, title, files: { ...files, [HISTORY_FILE]: `${changes}\n${steps[0].text}`, ...caveats && { [CAVEATS_FILE]: caveats } } };
}

/**
 * @param {string} [json] which anyone may have written
 * @returns {Entry | undefined}
 */
function entryFrom(json = "") {
  try {
    return JSON.parse(json) ?? undefined;
  } catch {
    return undefined;
  }
}

/** @param {Parameters<typeof modelOf>[0]} source */
export function unpacked(source) {
  const { [HISTORY_FILE]: earlier = "", [CAVEATS_FILE]: caveats, [SELECTION_FILE]: selection, ...files } = source.files ?? {};
  const [change, ...lines] = earlier.split("\n");
  return { ...modelOf({ ...source, files }), selected: entryFrom(selection), steps: lines.length ? [{ text: lines.join("\n"), change, caveats: caveats?.split("\n") }] : [] };
}

const exported = () => askAbout("export", {}, { ...model, files: { ...model.files, ...model.sources } });

/** What the before/after report is about: the selected option or scenario, or else the edits of the model. */
const proofChanges = () => variantName(model.selected) ? [entryInWords(model.selected)] : changesOf(comparedSteps(true));

async function shareProof() {
  const name = `${fileStem()}-proof.html`, steps = variantName(model.selected) ? [] : comparedSteps(true), bar = make("progress");
  const replications = Math.max(8, Number(one("#result").dataset.replications ?? 0)), changes = proofChanges();
  const about = { ...model }, before = steps[0]?.text ?? about.text;
  const caveats = steps.flatMap(step => step.caveats ?? []).map(words => `The search for this fix also found: ${words}`);
  notify("warn", "Running the model before and after the change… ", bar);
  const files = await exported();
  if (!files.error) caveats.push(...files.result.by_hand.map(({ value, why }) => `Change \`${value}\` by hand in your files: ${why}`));
  else if (sourceNames(about.text).length) caveats.push(`The diff of your files is missing: ${files.error.diagnostics.map(it => it.message).join("; ")}`);
  const request = { before, changes, caveats, diff: files.error ? "" : files.result.diff, replications };
  const reply = await askAbout("proof", request, about, { render: ["report"], onProgress: fraction => { bar.value = fraction; } });
  if (reply.error) return notifyOf("The before/after report cannot be made.", reply.error);
  download(name, reply.report ?? "");
  notify("good", `Downloaded ${name}. It opens in any browser, also offline.`);
}

async function shareDiff() {
  const reply = await exported();
  if (reply.error) return notifyOf("The diff cannot be made.", reply.error);
  const { diff, apply, changes, by_hand, notes } = reply.result;
  if (diff) download("files.patch", diff);
  const headline = diff ? `Downloaded files.patch. Apply it in the folder of your files with \`${apply} files.patch\`.` : "None of your changes can be written into your files.";
  notify(diff ? "good" : "warn", ...prose(headline),
    listOf([...changes.map(it => `${it.file}:${it.line}: \`${it.name}\` ${it.old ?? "none"} → ${it.new}`), ...notes]),
    ...by_hand.length ? [make("b", {}, "To change by hand"), listOf(by_hand.map(({ value, why }) => `\`${value}\`: ${why}`))] : []);
}

async function sharePage() {
  const shared = await packed(), reply = "error" in shared ? shared : await exportPage(shared);
  if ("error" in reply) return notifyOf("The live page cannot be made.", reply.error, button("Download a plain report instead", shareReport));
  download(`${fileStem()}-live.html`, reply.html);
  notify("good", `Downloaded ${fileStem()}-live.html. It works offline, with these controls, in any current browser.`);
}

async function shareReport() {
  const name = `${fileStem()}-report.html`, replications = Number(one("#result").dataset.replications ?? 1);
  notify("warn", "Making the report…");
  const reply = await askAbout("run", { replications, as_assumed: true }, model, { render: ["report"] });
  if (reply.error) return notifyOf("The report cannot be made.", reply.error);
  download(name, reply.report ?? "");
  notify("good", `Downloaded ${name}.`);
}

async function shareLink() {
  const shared = await packed();
  if ("error" in shared) return notifyOf("The link cannot be made.", shared.error);
  const link = await toLink(shared);
  history.replaceState(null, "", link);
  try {
    await navigator.clipboard.writeText(link);
    notify("good", "The link is copied. The model is in the link itself, and is sent to no server.");
  } catch {
    notify("good", "The address of this page now carries the model: copy it from the address bar.");
  }
}

function downloadModel() {
  download(`${fileStem()}.yaml`, model.text);
}

/** @param {"svg" | "png"} format */
async function downloadDiagram(format) {
  const svg = diagramSvg();
  if (!svg) return notify("warn", "There is no diagram until the model can be read.");
  download(`${fileStem()}.${format}`, format === "png" ? await pngFile(svg) : new Blob([svgFile(svg)], { type: "image/svg+xml" }));
}

export function enableSharing() {
  one("#share-link").hidden = start.transport !== "wasm" || !location.protocol.startsWith("http");
  one("#share-page").hidden = !start.canExport;
  one("#share").onbeforetoggle = () => {
    const changes = proofChanges();
    one("#share-proof").hidden = !changes.length;
    one("#share-proof b").replaceChildren(...prose(changes.join(" · ")));
    one("#share-diff").hidden = !sourceNames(model.text).length;
  };
  const actions = {
    proof: shareProof, diff: shareDiff, link: shareLink, page: sharePage, report: shareReport, model: downloadModel,
    svg: () => downloadDiagram("svg"), png: () => downloadDiagram("png"),
  };
  for (const [id, action] of Object.entries(actions)) {
    one(`#share-${id}`).onclick = () => {
      one("#share").hidePopover();
      action();
    };
  }
}
