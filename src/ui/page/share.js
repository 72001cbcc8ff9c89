// Sends a model on, as a link or a file, and opens what was sent.
import { one } from "../../report/html/assets/dom.js";
import { button, download, notify, notifyOf } from "./elements.js";
import { askAbout, model, modelOf } from "./session.js";
import { exportPage, start, toLink } from "./transport.js";

/** The reader sees the difference, too: this file has the changes in one line, and then the text as it was opened. */
const HISTORY_FILE = "as-opened.txt";

/** The name of the model's file, without folder and ending. */
export const fileStem = () => model.name.replace(/^.*[/\\]|\.[^.]*$/g, "") || "model";

function packed() {
  const { name, text, title, files, steps } = model;
  if (!steps.length) return { name, text, title, files };
  const changes = steps.map(step => step.change).join(" · ");
  return { name, text, title, files: { ...files, [HISTORY_FILE]: `${changes}\n${steps[0].text}` } };
}

/** @param {Parameters<typeof modelOf>[0]} source */
export function unpacked(source) {
  const { [HISTORY_FILE]: earlier = "", ...files } = source.files ?? {};
  const [change, ...lines] = earlier.split("\n");
  return { ...modelOf({ ...source, files }), steps: lines.length ? [{ text: lines.join("\n"), change }] : [] };
}

async function sharePage() {
  const reply = await exportPage(packed());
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
  const link = await toLink(packed());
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

export function enableSharing() {
  one("#share-link").hidden = start.transport !== "wasm" || !location.protocol.startsWith("http");
  for (const [id, action] of Object.entries({ link: shareLink, page: sharePage, report: shareReport, model: downloadModel })) {
    one(`#share-${id}`).onclick = () => {
      one("#share").hidePopover();
      action();
    };
  }
}
