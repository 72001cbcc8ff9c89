// The page as a user works with it, on each transport.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { addBox, clickArrow, dragArrow, drop, enter, field, hasText, press, sees, share } from "./hands.js";
import { answered, change, launch, stormglass, TRANSPORTS, withPage } from "./support.js";

const SHOP = `# <img src=x onerror="document.title='taken'"> </script>
name: shop
run: {duration: 60s, seed: 3}
slo: {availability: 99%, latency: {p99: 1s}}
policies:
  client:
    - circuit_breaker: {window: {count: 20}, minimum_calls: 10, open_for: 2s}
    - timeout: 100ms   # too short?
services:
  front:
    workers: {assumed: 64, between: [16, 200]}
    endpoints: {get: [{compute: 1ms}, {call: back.get, policy: client}]}
  back:
    instances: 3   # one for each zone
    workers: 1
    endpoints: {get: [{compute: {exponential: {mean: 5ms}}}]}
workloads:
  users: {target: front.get, arrivals: {poisson: {rate: 50/s}}}
faults:
  - {at: 20s, for: 10s, slow: {service: back, factor: 50}}
`;

const MANIFEST = `apiVersion: apps/v1
kind: Deployment
metadata: {name: cart}
spec:
  replicas: 3
  selector: {matchLabels: {app: cart}}
  template:
    metadata: {labels: {app: cart}}
    spec: {containers: [{name: cart, image: cart}]}
`;

/** In Zipkin's format: `web` calls `cart`. */
const TRACES = JSON.stringify(Array.from({ length: 200 }, (_, n) => {
  const id = part => (3 * n + part).toString(16).padStart(16, "0"), timestamp = 1.7e15 + n * 50_000;
  const span = (part, kind, serviceName, duration) => ({
    traceId: id(1), id: id(part), parentId: part > 1 ? id(part - 1) : undefined, kind, name: "get",
    timestamp: timestamp + part * 500, duration, localEndpoint: { serviceName },
  });
  return [span(1, "SERVER", "web", 9000), span(2, "CLIENT", "web", 5000), span(3, "SERVER", "cart", 4000)];
}).flat());

const browser = await launch();
after(() => browser.close());

if (!TRANSPORTS.includes("wasm")) test("wasm: all scenarios", { skip: "STORMGLASS_ENGINE is not set" });

for (const transport of TRANSPORTS) {
  const scenario = (name, options, use) => test(`${transport}: ${name}`, { timeout: 300_000 }, () => withPage(browser, { transport, ...options }, use));
  const inShop = (name, use) => scenario(name, { text: SHOP }, async (page, more) => {
    await answered(page);
    await use(page, more);
  });

  scenario("a new user fixes `metastable`, and sends the result on", {}, async (page, { folder, context }) => {
    await press(page, /metastable/);
    await sees(page, "#cause", "until the end of the run");
    await sees(page, "#moment", "100 % fail");
    await sees(page, "#diagram .node", /db.*queued/s);
    await clickArrow(page, "call from users to db");
    await change(page, () => press(page, /lower attempts/i));
    await sees(page, "#incident", "requests of users that fail");
    await page.press("#scrubber", "End");
    await sees(page, "#moment", "none fail");
    await sees(page, "#difference.warn", /Better: availability rises .* but an SLO is missed/);
    assert.match(await page.inputValue("#text"), /attempts: 1/);
    assert.match(await share(page, /a report/), /attempts: 1/);
    if (!TRANSPORTS.includes("wasm")) return assert.equal(await page.getAttribute("#share-page", "hidden"), "");
    const sent = join(folder, "sent.html");
    writeFileSync(sent, await share(page, /a live page/));
    await page.close();
    const colleague = await context.newPage();
    await colleague.goto(pathToFileURL(sent).href);
    await sees(colleague, "#changes", "attempts 2 → 1");
    await sees(colleague, "#judgement", /better: availability .* → /);
  });

  if (TRANSPORTS.includes("wasm")) scenario("a live page has only the columns that its model reads", {}, async (page, { folder, context }) => {
    const model = SHOP.replace("{exponential: {mean: 5ms}}", "{empirical: {file: log.csv, column: ms, unit: ms}}");
    await sees(page, "button", "metastable");
    await drop(page, { "shop.yaml": model, "log.csv": "user,ms\nFAKE,4\nFAKE,6\n", "unused.csv": "FAKE\n" });
    await answered(page);
    const sent = join(folder, "sent.html"), html = await share(page, /a live page/);
    assert.doesNotMatch(html, /FAKE,|"FAKE/);
    writeFileSync(sent, html);
    await page.close();
    const colleague = await context.newPage();
    await colleague.goto(pathToFileURL(sent).href);
    await answered(colleague);
  });

  inShop("the figures are those of the command", async (page, { folder }) => {
    await sees(page, "#ran", "16 runs");
    const { fingerprint } = JSON.parse(stormglass(folder, "run", "model.yaml", "--replications", "16", "--as-assumed", "--format", "json"));
    assert.equal(await page.getAttribute("#result", "data-fingerprint"), fingerprint);
    assert.match(await page.textContent("#figures"), /±/);
    await sees(page, "#why", "back slow");
    assert.equal(await page.locator("img").count(), 0);
  });

  inShop("the timeline shows an open breaker only during the fault, and plays", async page => {
    const open = page.locator("#diagram .breaker.open"), { width } = await page.locator("#scrubber").boundingBox();
    await page.click("#scrubber", { position: { x: width * 26 / 60, y: 10 } });
    assert.equal(await open.count(), 1);
    await page.press("#scrubber", "Home");
    assert.equal(await open.count(), 0);
    await press(page, "Play");
    await open.waitFor();
    await press(page, "Pause");
  });

  inShop("controls write the text and keep its comments, and the text sets the controls", async page => {
    await press(page, "service back");
    await change(page, () => press(page, /raise instances/i));
    assert.equal(await page.inputValue("#text"), SHOP.replace("instances: 3", "instances: 4"));
    await sees(page, "#changes", "3 → 4");
    await sees(page, "#charts .key", "before");
    await enter(page, "workers", "many");
    await sees(page, "#rejected", "many");
    assert.equal(await field(page, "workers").inputValue(), "1");
    await change(page, () => press(page, "Undo"));
    assert.equal(await page.inputValue("#text"), SHOP);
    await change(page, () => page.fill("#text", SHOP.replace("workers: 1", "workers: 7")));
    assert.equal(await field(page, "workers").inputValue(), "7");
    await change(page, () => press(page, /^Crash/));
    await sees(page, "#strip .bands span", "crash");
    await clickArrow(page, "call from front to back");
    await change(page, () => enter(page, "timeout", "2s"));
    assert.match(await page.inputValue("#text"), /timeout: 2s {3}# too short\?/);
    await change(page, () => field(page, "breaker").click());
    assert.doesNotMatch(await page.inputValue("#text"), /circuit_breaker/);
  });

  inShop("a drag of the load is one change, and a change without an effect is no difference", async page => {
    const { x, y, width, height } = await page.locator("#load").boundingBox();
    await page.mouse.move(x + width / 3, y + height / 2);
    await page.mouse.down();
    await page.mouse.move(x + width + 20, y + height / 2, { steps: 8 });
    await page.mouse.up();
    await sees(page, "#changes", "load 50/s → 500/s");
    assert.match(await page.inputValue("#text"), /load: 10x/);
    await change(page, () => press(page, "Undo"));
    assert.equal(await page.inputValue("#text"), SHOP);
    await press(page, "service front");
    await sees(page, "#fields .guess", "assumed: 16 to 200");
    await change(page, () => enter(page, "workers", "65"));
    await sees(page, "#judgement", "no significant difference");
  });

  inShop("the keyboard reaches a call, and the editor marks and completes", async page => {
    await page.getByRole("button", { name: "call from front to back" }).press("Enter");
    await sees(page, "#kind", "call");
    await sees(page, "#lines .guess", "assumed: 64");
    await page.fill("#text", SHOP.replace("workers: 1", "wrkers: 1"));
    await sees(page, "#lines .bad", "wrkers");
    await sees(page, "#trouble", "line 15");
    await press(page, "line 15");
    await page.keyboard.press("Shift+End");
    await page.keyboard.type("thre");
    await sees(page, "#words", "threading");
    await page.keyboard.press("Enter");
    await page.keyboard.press("Control+Space");
    await page.locator("#words li", { hasText: "async" }).click();
    await answered(page);
    assert.equal(await page.inputValue("#text"), SHOP.replace("workers: 1", "threading: async"));
  });

  inShop("searches can be cancelled, show their reports, and their advice applies", async page => {
    await change(page, () => page.fill("#text", SHOP.replace("60s", "20m")));
    await press(page, "Capacity");
    await press(page, "Cancel");
    await sees(page, "#capacity", "Cancelled");
    await change(page, () => page.fill("#text", SHOP.replace(/\{assumed.*\}/, "64")));
    for (const name of ["Capacity", "Size"]) {
      await press(page, name);
      await page.locator(`#${name.toLowerCase()} .verdict`).first().waitFor();
    }
    await change(page, () => press(page, "Apply to the model"));
    assert.match(await page.inputValue("#text"), /instances: [12] {3}# one for each zone/);
    await press(page, "Weakest");
    await sees(page, "#weakest", "So far, weaknesses");
    await change(page, () => press(page, /^Watch/));
    await sees(page, "#verdict", "misses");
    await sees(page, "#entry", "Edits go to the scenario");
  });

  scenario("dropped traces and manifests become a model, and other files a message", {}, async page => {
    await sees(page, "#gallery", "Draw your own");
    await drop(page, { "<img src=x>.bin": "neither" });
    await sees(page, "#notice .bad", "Nothing was imported");
    await drop(page, { "traces.json": TRACES });
    await answered(page);
    await drop(page, { "cart.yaml": MANIFEST });
    await sees(page, "#notice", "Imported 2 files");
    await answered(page);
    await press(page, "service cart");
    assert.equal(await field(page, "instances").inputValue(), "3");
    assert.match(await page.inputValue("#text"), /slo: .*p99: 20ms/);
    await change(page, () => enter(page, "instances", "5"));
    assert.match(await share(page, /the diff/), /- {2}replicas: 3\n\+ {2}replicas: 5/);
    await press(page, "Import notes");
    await sees(page, "#notice", "Imported 2 files");
    await change(page, () => enter(page, "workers", "7"));
    const proof = await share(page, /the before.after report/);
    assert.match(proof, /services\.cart\.\S+ by hand in your files/);
    assert.match(proof, /these runs use no other values/);
    await drop(page, { "<img src=x>.yaml": SHOP });
    await sees(page, "#title", "<img src=x>.yaml");
    assert.ok(await page.isHidden("#import-notes"));
    assert.equal(await page.locator("img").count(), 0);
  });

  inShop("a fix is applied, undone and redone, survives a reload, and is sent as a before/after report", async (page, { folder, context }) => {
    await sees(page, "#diagram .blamed", "back");
    await change(page, () => press(page, "Apply"));
    const cured = await page.inputValue("#text");
    await sees(page, "#judgement strong", /^Better: /);
    await change(page, () => page.keyboard.press("Control+z"));
    await change(page, () => page.keyboard.press("Control+Shift+z"));
    await page.reload();
    await answered(page);
    assert.equal(await page.inputValue("#text"), cured);
    const proof = await share(page, /the before.after report/);
    assert.match(proof, /<strong>Better: .*<figure.*Before: [^<]*misses.*50× slower.*After: /s);
    assert.doesNotMatch(proof, /<img/);
    if (!TRANSPORTS.includes("wasm")) return;
    const sent = join(folder, "sent.html"), caveat = await page.textContent("#caveats li");
    writeFileSync(sent, await share(page, /a live page/));
    await page.close();
    const colleague = await context.newPage();
    await colleague.goto(pathToFileURL(sent).href);
    assert.equal(await colleague.textContent("#caveats li"), caveat);
  });

  scenario("queues, users and pools are drawn, and a removal says what went with it", {}, async page => {
    await press(page, /^Three tiers/);
    await answered(page);
    await addBox(page, "Queue", "mails");
    await dragArrow(page, "app", "mails");
    await addBox(page, "Users", "admins");
    await change(page, () => enter(page, "rate", "5"));
    await dragArrow(page, "admins", "db");
    await clickArrow(page, "call from app to db");
    await page.click("#further summary");
    await change(page, () => enter(page, "connection pool", "3"));
    await change(page, () => field(page, "fallback").click());
    assert.match(await page.inputValue("#text"), /hold: db\s+steps:.*publish: mails.*admins:\s+\{?target: db.query.*rate: 5\/s/s);
    await press(page, "service consumer");
    await change(page, () => page.keyboard.press("Delete"));
    await sees(page, "#notice", "removed, too: the queue mails, a step of app");
  });

  scenario("what an example suggests becomes an option, and all are compared", {}, async page => {
    await page.locator(".card", { hasText: "cpu_limits" }).scrollIntoViewIfNeeded();
    await press(page, "4 cores");
    await sees(page, "#difference.good", "4 cores");
    await press(page, "shorter period");
    await sees(page, "#changes", "shorter period");
    assert.match(await page.inputValue("#text"), /cores: 2/);
    await press(page, "Decision");
    await sees(page, "#compare .verdict.good", "4 cores");
  });

  inShop("a model that is too large gets a message, and the page goes on", async page => {
    await page.fill("#text", SHOP.replace("60s", "300d").replace("50/s", "100000/s"));
    await sees(page, "#trouble", "too large");
    await change(page, () => page.fill("#text", SHOP));
    assert.equal(await page.textContent("#trouble"), "");
  });

  scenario("a narrow, dark page does not scroll sideways", { text: SHOP, colorScheme: "dark", viewport: { width: 400, height: 800 } }, async page => {
    await answered(page);
    assert.equal(await page.getAttribute("html", "data-theme"), "dark");
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  });

  if (transport === "server") {
    scenario("fixes are shown while the search for more goes on", { text: SHOP }, async page => {
      // A search that reports two fixes and never ends.
      await page.addInitScript(() => {
        const original = fetch, line = JSON.stringify([.5, ["fix 1: Scale `back`", "fix 2: Add a timeout"]]) + "\n";
        window.fetch = async (url, options) => (await new Response(options?.body).text()).startsWith('{"request":{"cures"')
          ? new Response(new ReadableStream({ start: stream => stream.enqueue(new TextEncoder().encode(line)) }))
          : original(url, options);
      });
      await page.reload();
      await sees(page, "#cures", /fix 1: Scale back.*fix 2: Add a timeout.*Stop/);
    });

    const text = SHOP.replaceAll("\n", "\r\n");
    scenario("the file is written only on request, and the changes of an editor are merged", { text }, async (page, { file }) => {
      await answered(page);
      await change(page, () => page.fill("#text", SHOP + "# more\n"));
      assert.equal(readFileSync(file, "utf8"), text);
      await press(page, "Save");
      await sees(page, "#save", "Saved");
      assert.equal(readFileSync(file, "utf8"), text + "# more\r\n");
      await press(page, "service back");
      await change(page, () => enter(page, "instances", "4"));
      const theirs = SHOP.replace("workers: 1", "workers: 2");
      writeFileSync(file, theirs);
      await hasText(page, /instances: 4.*\n.*workers: 2/);
      await change(page, () => press(page, "Undo"));
      assert.equal(await page.inputValue("#text"), theirs);
      await change(page, () => press(page, "Redo"));
      writeFileSync(file, theirs.replace("instances: 3", "instances: 9"));
      await sees(page, "#notice", /this page: instances: 4.*the file: +instances: 9/s);
      await change(page, () => press(page, "Take the file's lines"));
      await sees(page, "#save", "Saved");
    });

    scenario("a model that was opened broken is not compared with its mistakes", { text: SHOP.replace("workers: 1", "wrkers: 1") }, async page => {
      await sees(page, "#trouble", "line 15");
      await change(page, () => page.fill("#text", SHOP));
      assert.equal(await page.isVisible("#difference"), false);
    });
  } else {
    inShop("a link carries the model, and a broken one gets a message", async (page, { context }) => {
      await change(page, () => page.press("#load", "ArrowRight"));
      await press(page, "Share");
      await press(page, /a link/);
      await page.waitForURL(/#./);
      const colleague = await context.newPage();
      await colleague.goto(page.url());
      await answered(colleague);
      assert.equal(await colleague.inputValue("#text"), await page.inputValue("#text"));
      assert.equal(await colleague.locator("img").count(), 0);
      await colleague.goto(page.url().slice(0, -40));
      await sees(colleague, "#notice", "The link cannot be opened");
    });
  }
}
