// Starts Chromium, and opens the page on the server or on WebAssembly.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { delimiter, join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { chromium } from "playwright-core";

/** @import { Browser, BrowserContext, BrowserContextOptions, Page } from "playwright-core" */

export const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
export const TRANSPORTS = process.env.STORMGLASS_ENGINE ? ["server", "wasm"] : ["server"];
const PROGRAM = resolve(process.env.STORMGLASS ?? join(ROOT, "target/debug/stormglass"));

/** @param {string} name */
export const shipped = name => readFileSync(join(ROOT, "models", name), "utf8");

/** @type {(folder: string, ...args: string[]) => string} */
export const stormglass = (folder, ...args) => execFileSync(PROGRAM, args, { cwd: folder, encoding: "utf8", stdio: "pipe" });

export function launch() {
  const places = (process.env.PATH ?? "").split(delimiter);
  const candidates = ["chromium", "chromium-browser", "google-chrome"].flatMap(name => places.map(place => join(place, name)));
  const executablePath = [...candidates, chromium.executablePath()].find(existsSync);
  if (!executablePath) throw new Error("no test ran in a browser: Chromium is not installed");
  return chromium.launch({ executablePath });
}

/**
 * Serves the page for the files in a folder. Returns its address, and how to stop.
 * @param {string} transport
 * @param {string} folder
 * @param {string[]} args
 */
async function serve(transport, folder, args) {
  if (transport === "server") {
    const server = spawn(PROGRAM, ["ui", ...args, "--no-open", "--port", "0"], { cwd: folder, stdio: ["ignore", "pipe", "ignore"] });
    const [line] = await once(createInterface(server.stdout), "line");
    return { url: line.match(/http\S+/)[0], stop: () => server.kill() };
  }
  stormglass(folder, "ui", ...args, "--out", "index.html");
  const html = readFileSync(join(folder, "index.html"));
  const server = createServer((_, response) => response.setHeader("content-type", "text/html").end(html)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = /** @type {import("node:net").AddressInfo} */ (server.address());
  return { url: `http://127.0.0.1:${port}/`, stop: () => server.close() };
}

/**
 * Lets `use` work with the page of a model, or without `text` with the gallery. Fails if the page reports an error,
 * or on WebAssembly asks for anything but itself.
 * @param {Browser} browser
 * @param {{ transport: string, text?: string } & BrowserContextOptions} options
 * @param {(page: Page, more: { folder: string, file: string, context: BrowserContext }) => Promise<void>} use
 */
export async function withPage(browser, { transport, text, ...options }, use) {
  const folder = mkdtempSync(join(tmpdir(), "stormglass-ui-")), file = join(folder, "model.yaml");
  /** @type {unknown[]} */
  const complaints = [];
  if (text) writeFileSync(file, text);
  const { url, stop } = await serve(transport, folder, text ? ["model.yaml"] : []);
  const context = await browser.newContext({ viewport: { width: 1440, height: 900 }, ...options });
  context.setDefaultTimeout(90_000);
  context.on("weberror", error => complaints.push(error.error().stack));
  context.on("console", message => message.type() === "error" && complaints.push(message.text()));
  context.on("request", request => {
    const isOwn = transport === "server" ? request.url().startsWith(new URL(url).origin) : request.isNavigationRequest();
    if (/^https?:/.test(request.url()) && !isOwn) complaints.push(`asked for ${request.url()}`);
  });
  try {
    const page = await context.newPage();
    await page.goto(url, { waitUntil: "commit" });
    await use(page, { folder, file, context });
  } catch (error) {
    complaints.unshift(error instanceof Error ? error.stack : error);
  }
  await context.close();
  stop();
  rmSync(folder, { recursive: true });
  if (complaints.length) throw new Error(complaints.join("\n"));
}

/**
 * Waits until the results are those of the text.
 * @param {Page} page
 */
export const answered = page => page.locator("#workspace:not(.stale) #charts figure").first().waitFor({ state: "attached" });

/**
 * Does something that changes the text, and waits for the results.
 * @param {Page} page
 * @param {() => Promise<unknown>} action
 */
export async function change(page, action) {
  const old = await page.inputValue("#text");
  await action();
  while (await page.inputValue("#text") === old) await page.waitForTimeout(20);
  await answered(page);
}
