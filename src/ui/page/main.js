// Starts the parts of the page, and opens the draft, the model of the link or of the file, or else the gallery.
import { enableTheme } from "../../report/media/html/assets/theme.js";
import { enableCompletion } from "./completion.js";
import { enableControls } from "./controls.js";
import { enableCures } from "./cures.js";
import { enableDiagnosis } from "./diagnosis.js";
import { enableDiagnostics } from "./diagnostics.js";
import { enableDiagram } from "./diagram.js";
import { enableDifference } from "./difference.js";
import { enableDraft, openDraft } from "./draft.js";
import { enableDrawing } from "./drawing.js";
import { enableEditor } from "./editor.js";
import { notifyOf } from "./elements.js";
import { enableEntries } from "./entries.js";
import { enableFile } from "./file.js";
import { enableGallery, examples, openOwn, showGallery } from "./gallery.js";
import { enableImport } from "./importer.js";
import { enableLoad } from "./load.js";
import { enableMachines } from "./machines.js";
import { enableObjectives } from "./objectives.js";
import { enableParts } from "./parts.js";
import { enableRecord } from "./record.js";
import { enableResults } from "./results.js";
import { enableRuns } from "./runs.js";
import { enableSearches } from "./searches.js";
import { enableSharing, unpacked } from "./share.js";
import { enableTimeline } from "./timeline.js";
import { enableToolbar } from "./toolbar.js";
import { fromLink, start } from "./transport.js";
import { enableZoom } from "./zoom.js";

/** @returns {Promise<boolean>} whether the address has a model */
async function openLink() {
  const linked = await fromLink();
  if (!linked) return false;
  if ("error" in linked) notifyOf("The link cannot be opened.", linked.error);
  else openOwn(unpacked(linked));
  return !("error" in linked);
}

/** A file that is not there yet starts as the blank model. */
function openGiven() {
  if (start.name === null || start.text === null) return showGallery(true);
  const given = unpacked({ ...start, name: start.name, text: start.text });
  openOwn({ ...given, text: given.text || examples[0].text, isFile: start.transport === "server" });
}

enableTheme();
enableGallery();
enableToolbar();
enableFile();
enableDraft();
enableRuns();
// Order matters: these two must get a new outline before `enableParts` sends the selection.
enableDiagram();
enableMachines();
enableParts();
enableDiagnosis();
enableCures();
enableResults();
enableDifference();
enableTimeline();
enableControls();
enableDrawing();
enableZoom();
enableObjectives();
enableEntries();
enableRecord();
enableLoad();
enableEditor();
enableCompletion();
enableDiagnostics();
enableSearches();
enableImport();
enableSharing();

addEventListener("hashchange", openLink);
if (!openDraft() && !await openLink()) openGiven();
