// Starts the parts of the page, and opens the model of the link or of the file, or else the gallery.
import { enableTheme } from "../../report/html/assets/theme.js";
import { enableCompletion } from "./completion.js";
import { enableControls } from "./controls.js";
import { enableDiagnostics } from "./diagnostics.js";
import { enableDiagram } from "./diagram.js";
import { enableDifference } from "./difference.js";
import { enableEditor } from "./editor.js";
import { notifyOf } from "./elements.js";
import { enableGallery, openOwn, showGallery } from "./gallery.js";
import { enableImport } from "./importer.js";
import { enableLoad } from "./load.js";
import { enableParts } from "./parts.js";
import { enableResults } from "./results.js";
import { enableRuns } from "./runs.js";
import { enableSearches } from "./searches.js";
import { enableSharing, unpacked } from "./share.js";
import { enableTimeline } from "./timeline.js";
import { enableToolbar } from "./toolbar.js";
import { fromLink, start } from "./transport.js";

/** @returns {Promise<boolean>} whether the address has a model */
async function openLink() {
  const linked = await fromLink();
  if (!linked) return false;
  if ("error" in linked) notifyOf("The link cannot be opened.", linked.error);
  else openOwn(unpacked(linked));
  return !("error" in linked);
}

const startModel = start.name === null || start.text === null ? undefined : unpacked({ ...start, name: start.name, text: start.text });

enableTheme();
enableGallery();
enableToolbar(start.canSave ? startModel : undefined);
enableRuns();
// The diagram is drawn before its selection is marked, and the parts are known before results link to them.
enableDiagram();
enableParts();
enableResults();
enableDifference();
enableTimeline();
enableControls();
enableLoad();
enableEditor();
enableCompletion();
enableDiagnostics();
enableSearches();
enableImport();
enableSharing();

addEventListener("hashchange", openLink);
if (!await openLink()) {
  if (startModel) openOwn(startModel);
  else showGallery(true);
}
