// Decisions, options and scenarios on the page, and the controls that an architect needs with them.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { addBox, clickArrow, dragArrow, drop, enter, field, hasText, press, sees, share } from "./hands.js";
import { answered, change, launch, stormglass, TRANSPORTS, withPage } from "./support.js";

const PAY = `run: {duration: 20s, warmup: 0s}
slo: {workloads: {payers: {availability: 99%}}}
policies: {p: [{timeout: 300ms}]}
services:
  pay:
    workers: 100
    endpoints:
      send: [{call: fraud.score, policy: p}, {transaction: {protocol: saga, participants: [ledger.post]}}]
  fraud: {workers: 4, endpoints: {score: [{compute: 10ms}]}}
  ledger: {workers: 4, endpoints: {post: [{compute: 1ms}]}}
workloads:
  payers: {target: pay.send, arrivals: {deterministic: {rate: 20/s}}}
scenarios:
  fraud down: {faults: [{at: 5s, for: 5s, crash: {service: fraud}}]}
decisions:
  size:
    question: How large?
    options:
      larger: {services.fraud.workers: 8}
`;

const browser = await launch();
after(() => browser.close());

const withModel = (name, text, use) => test(`scenarios: ${name}`, { timeout: 300_000 }, () => withPage(browser, { transport: "server", text }, async (page, more) => {
  await answered(page);
  await use(page, more);
}));

async function choose(page, name) {
  await page.locator("#entries").getByRole("button", { name, exact: true }).click();
  await sees(page, "#entries [aria-pressed=true]", name);
  await answered(page);
}

async function addEntry(page, kind, name) {
  await press(page, `New ${kind}`);
  await page.locator("#entry input:focus").waitFor();
  await page.keyboard.type(`${name}\n`);
  await sees(page, "#entries [aria-pressed=true]", name);
  await answered(page);
}

const textOf = page => page.inputValue("#text");

async function savedRun(page, folder, ...flags) {
  if (await page.isEnabled("#save")) await press(page, "Save");
  await sees(page, "#save", "Saved");
  return JSON.parse(stormglass(folder, "run", "model.yaml", "--format", "json", ...flags));
}

for (const transport of TRANSPORTS) {
  test(`scenarios: ${transport}: a drawing gets two options and two scenarios, and the record of \`compare\``, { timeout: 300_000 }, () => withPage(browser, { transport }, async (page, { folder }) => {
    await press(page, "New");
    await answered(page);
    const blank = await textOf(page);
    await addBox(page, "Database", "db");
    await dragArrow(page, "web", "db");
    await page.keyboard.press("Control+s");
    await page.locator("#file-name:focus").waitFor();
    await page.keyboard.type("drawn\n");
    await sees(page, "#notice", "Saved as");
    const drawing = await textOf(page);
    for (const [name, label, value] of [["retry: 3", "attempts", "3"], ["a, b", "timeout", "40ms"]]) {
      await addEntry(page, "option", name);
      await clickArrow(page, "call from web to db");
      await change(page, () => enter(page, label, value));
    }
    await addEntry(page, "scenario", "no fault");
    await press(page, "service db");
    await change(page, () => press(page, "Errors"));
    await addEntry(page, "scenario", "small db");
    await press(page, "service db");
    await change(page, () => enter(page, "workers", "1"));
    const text = await textOf(page);
    assert.ok(text.startsWith(drawing));
    page.on("dialog", dialog => dialog.accept());
    await page.reload();
    await sees(page, "#entries [aria-pressed=true]", "small db");
    assert.equal(await textOf(page), text);
    await choose(page, "decision");
    const [file] = await Promise.all([page.waitForEvent("download"), press(page, "Download it as Markdown")]);
    writeFileSync(join(folder, "copy.yaml"), text);
    const tables = record => record.split("\n").filter(line => line.startsWith("|"));
    const record = tables(readFileSync(await file.path(), "utf8"));
    assert.deepEqual(record, tables(stormglass(folder, "compare", "copy.yaml", "--format", "markdown")));
    for (const name of ["retry: 3", "a, b", "no fault", "small db"]) assert.ok(record.join("").includes(name), name);
    while (await page.isEnabled("#undo")) await press(page, "Undo");
    assert.equal(await textOf(page), blank);
  }));
}

withModel("an edit goes to the selected one, whose fields show the model's values, and the report compares it with the model", PAY, async page => {
  await choose(page, "fraud down");
  // 101 of 399 requests meet the crash, with those at both its ends.
  await sees(page, "#difference", /Worse: availability falls from 100 % to 74.8 %/);
  assert.match(await share(page, /the before.after report/), /availability falls from 100 % to 74.8 %/);
  await page.click("#faults button");
  await change(page, () => enter(page, "lasts", "2s"));
  await choose(page, "larger");
  await press(page, "service fraud");
  assert.equal(await field(page, "workers").inputValue(), "8");
  await change(page, () => enter(page, "workers", "6"));
  assert.deepEqual(await page.locator("#controls .in-model:not(:empty)").allTextContents(), ["model: 4"]);
  assert.equal(await textOf(page), PAY.replace("for: 5s", "for: 2s").replace("workers: 8", "workers: 6"));
  await choose(page, "The model");
  assert.equal(await page.locator("#faults button").count(), 0);
});

withModel("a call that only an option gives a policy has its fields, and its removal says what went with it", PAY.replace(", policy: p", ""), async page => {
  await choose(page, "larger");
  await clickArrow(page, "call from pay to fraud");
  await change(page, () => enter(page, "timeout", "2s"));
  await choose(page, "The model");
  assert.equal(await field(page, "timeout").inputValue(), "");
  await choose(page, "larger");
  assert.equal(await field(page, "timeout").inputValue(), "2s");
  await choose(page, "The model");
  await change(page, () => press(page, "Remove the arrow"));
  await sees(page, "#notice", "policies.pay_to_fraud of the option larger");
  assert.doesNotMatch(await textOf(page), /pay_to_fraud/);
});

withModel("an entry is renamed and deleted, and a name that cannot be has its reason", PAY, async page => {
  await addEntry(page, "option", "smaller");
  const name = page.locator("#entry input").first();
  await name.fill("larger").then(() => name.press("Enter"));
  await sees(page, "#entry [role=alert]", "is taken");
  await change(page, () => press(page, "Delete the option"));
  assert.equal(await textOf(page), PAY);
  await press(page, "Undo");
  await sees(page, "#entries [aria-pressed=true]", "smaller");
});

withModel("one that no longer applies is named at once", PAY.replace("service: fraud", "instance: fraud-2").replace("fraud: {", "fraud: {instances: 2, "), async page => {
  await press(page, "service fraud");
  await change(page, () => enter(page, "instances", "1"));
  await sees(page, "#broken", "fraud down");
});

withModel("Save includes the value that is being typed", PAY, async (page, { file }) => {
  await press(page, "service ledger");
  await field(page, "workers").fill("7");
  await page.keyboard.press("Control+s");
  await hasText(page, /workers: 7/);
  await sees(page, "#save", "Saved");
  assert.match(readFileSync(file, "utf8"), /ledger: \{workers: 7/);
});

withModel("the record gets more runs, loses a scenario, and leads to a fix that becomes an option", PAY.replace("crash: {service: fraud}", "slow: {service: fraud, factor: 25}"), async page => {
  await choose(page, "size");
  await press(page, "Compare with 20 runs of each");
  await sees(page, "#compare", "Compare with 40 runs of each");
  await page.uncheck("#faced input");
  await hasText(page, /scenarios: \[\]/);
  await page.check("#faced input");
  await press(page, "Find fixes for fraud down");
  await change(page, () => press(page, "Add as an option"));
  await sees(page, "#entries [aria-pressed=true]", "fix");
  assert.equal((await textOf(page)).match(/factor: 25/g).length, 1);
  assert.ok((await textOf(page)).startsWith(PAY.split("scenarios:")[0]));
});

test("scenarios: an import marks its guessed times, fits its frame, and keeps its notes over a reload", () => withPage(browser, { transport: "server" }, async page => {
  await sees(page, "#gallery", "Draw your own");
  const chain = Array.from({ length: 7 }, (_, at) => `  s${at}: {image: shop/s${at}, ${at ? "" : "ports: ['80:80'], "}depends_on: [${at < 6 ? `s${at + 1}` : ""}]}`);
  await drop(page, { "compose.yaml": `services:\n${chain.join("\n")}\n` });
  await answered(page);
  page.on("dialog", dialog => dialog.accept());
  await page.reload();
  await press(page, "service s3");
  await sees(page, "#fields .row", /time per request.*assumed/);
  assert.ok(await page.locator("#diagram .topology").evaluate(frame => frame.scrollWidth <= frame.clientWidth));
  await press(page, "Import notes");
  await sees(page, "#notice", "Imported 1 file");
}));

withModel("a workload's SLO, a rate limit and the protocol can be changed", PAY, async (page, { folder }) => {
  const slo = page.getByRole("textbox", { name: "payers: availability" });
  await change(page, () => slo.fill("90").then(() => slo.press("Enter")));
  await press(page, "service pay");
  await change(page, () => field(page, "protocol").selectOption("two_phase_commit"));
  await change(page, () => enter(page, "rate limit", "5"));
  const run = await savedRun(page, folder);
  assert.equal(run.slo.find(({ objective }) => objective === "availability").target, .9);
  assert.equal(run.transactions["pay.send"].protocol, "two_phase_commit");
  // 5 a second for 20 s, and the burst of one second.
  assert.ok(Math.abs(run.workloads.payers.succeeded - 105) <= 1);
  await change(page, () => enter(page, "rate limit", ""));
  assert.doesNotMatch(await page.inputValue("#text"), /rate_limit/);
});

const NAMES = Array.from({ length: 13 }, (_, at) => `s${at}`);
withModel("a system of 15 boxes opens whole", `run: {duration: 5s}
services:
  edge: {endpoints: {get: [${NAMES.map(name => `call: ${name}.get`)}]}}
${NAMES.map(name => `  ${name}: {endpoints: {get: [compute: 1ms]}}`).join("\n")}
workloads: {users: {target: edge.get, arrivals: {poisson: {rate: 5/s}}}}
`, async page => assert.equal(await page.locator("#diagram .node").count(), 15));
