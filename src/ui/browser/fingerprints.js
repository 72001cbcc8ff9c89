// Runs every shipped model natively and as WebAssembly in Chromium. Fails unless all results are the same to the last
// digit. Prints the ratios of the times. Needs STORMGLASS_ENGINE.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { launch, ROOT, shipped, stormglass, withPage } from "./support.js";

/** In the page: starts its worker for this engine, which is in Base64. */
async function startWorker(engine) {
  const module = await WebAssembly.compile(Uint8Array.from(atob(engine), letter => letter.charCodeAt(0)));
  window.tested = { module, worker: new Worker(URL.createObjectURL(new Blob([document.getElementById("worker").textContent]))) };
}

/** In the page: the record of one replication. */
function runInWorker({ main, files }) {
  const { module, worker } = window.tested, request = { run: { replications: 1, as_assumed: true } };
  worker.postMessage({ module, message: new TextEncoder().encode(JSON.stringify({ request, main, files })) });
  return new Promise(resolve => {
    worker.onmessage = ({ data }) => "fraction" in data || resolve(data.reply ?? JSON.stringify(data));
  });
}

const models = join(ROOT, "models");
const inFolder = (folder, ending) => readdirSync(join(models, folder)).filter(name => name.endsWith(ending)).map(name => join(folder, name));
const data = Object.fromEntries(inFolder("data", ".csv").map(name => [name, shipped(name)]));

const browser = await launch();
try {
  await withPage(browser, { transport: "wasm" }, async page => {
    await page.waitForLoadState();
    await page.evaluate(startWorker, gunzipSync(readFileSync(process.env.STORMGLASS_ENGINE)).toString("base64"));
    const total = { native: 0, wasm: 0 };
    for (const main of [...inFolder("", ".yaml"), ...inFolder("validation", ".yaml")]) {
      const native = JSON.parse(stormglass(models, "run", main, "--replications", "1", "--as-assumed", "--format", "json"));
      const reply = await page.evaluate(runInWorker, { main, files: { ...data, [main]: shipped(main) } });
      const wasm = JSON.parse(reply).answer?.result.run ?? assert.fail(`${main}: ${reply}`);
      assert.deepEqual({ ...wasm, wall_s: 0 }, { ...native, wall_s: 0 }, main);
      total.native += native.wall_s;
      total.wasm += wasm.wall_s;
      console.log(main.padEnd(32), wasm.fingerprint, `${(wasm.wall_s / native.wall_s).toFixed(2)} times ${native.wall_s.toFixed(2)} s`);
    }
    console.log(`in all ${(total.wasm / total.native).toFixed(2)} times the native time`);
  });
} finally {
  await browser.close();
}
