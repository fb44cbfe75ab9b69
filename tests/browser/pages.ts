// report.html and the trend page, as a user sees them in a browser.
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

import type { Page } from "playwright-core";

import type { Report } from "../../reports/html/data";
import { dataOf, differences, moment, type Result } from "./figures";
import { ownRun } from "./own_run";
import { barriers, check, checkEqual, drydock, FOLDER, main, open, type Opened, read, ROOT, rowsOf } from "./support";

const MARKUP = `</script><b id="injected">x</b><img src="missing.png"><!--<script>&amp;`;

/** Runs a drill, opens its page, and compares the page with the text summary and result.json. */
async function report(name: string, ...words: string[]): Promise<Opened & { result: Result }> {
  const done = drydock("run", ...words, "--out", name);
  check(`${name}: drydock runs without a warning`, done.status === 0 && done.stderr === "", done);
  const { page, noise } = await open(`${name}/report.html`);
  const result = JSON.parse(read(`${name}/result.json`)) as Result;
  const lines = done.stdout.trim().split("\n");
  const verdict = (await page.locator("h1").innerText()).toLowerCase();
  checkEqual(`${name}: the verdict is that of the summary`, verdict, lines[lines.length - 1]?.replace(":", "").toLowerCase());
  const printed = lines.map((line) => line.split(/ {2,}/).join("|"));
  const rows = (await rowsOf(page, "Loss and outage")).map((row) => row.filter((text) => text !== "").join("|"));
  check(`${name}: the table is that of the summary`, rows.length > 0 && printed.join("\n").includes(rows.join("\n")), rows);
  checkEqual(`${name}: the figures equal result.json`, await differences(page, result), []);
  checkEqual(`${name}: no console message, exception or request`, noise, []);
  return { page, noise, result };
}

async function shownSpan(page: Page): Promise<{ from: number; to: number; length: number }> {
  const [from = NaN, to = NaN] = ((await page.locator("#span").innerText()).match(/[\d.]+/g) ?? []).map(Number);
  return { from, to, length: to - from };
}

async function zoomAndKeyboard(page: Page): Promise<void> {
  await page.reload();
  // Each of the two tables takes the focus before the selected row does.
  for (let stop = 0; stop < 3; stop++) await page.keyboard.press("Tab");
  await page.keyboard.press("ArrowUp");
  const caption = await page.locator("#overview h2").innerText();
  check("Tab and an arrow key select another row", caption.startsWith("Broker loses power"), caption);

  const whole = await shownSpan(page);
  const ticks = (): Promise<string[]> =>
    page.locator("#lanes svg").evaluateAll((all) => all.map((svg) => svg.querySelector(".axis")?.textContent ?? ""));
  const ticksBefore = await ticks();
  for (let i = 0; i < 30 && !(await page.evaluate(() => document.activeElement?.id === "lanes")); ++i) {
    await page.keyboard.press("Tab");
  }
  await page.keyboard.press("+");
  const half = await shownSpan(page);
  check("+ halves the time shown", Math.abs(half.length - whole.length / 2) < 0.01, [whole, half]);
  const ticksAfter = await ticks();
  check("the axes follow the zoom", ticksAfter.every((axis, i) => axis !== ticksBefore[i]));
  for (let i = 0; i < 30; ++i) await page.keyboard.press("ArrowLeft");
  check("the cursor moves the view when it reaches the edge", (await shownSpan(page)).from < half.from);
  checkEqual("the legend shows no acked sends during the outage", await page.locator("#lanes .key.acked b").innerText(), "0");
  await page.keyboard.press("0");
  checkEqual("0 shows the whole run", await shownSpan(page), whole);

  const plot = page.locator("#lanes .overlay").nth(1);
  await plot.scrollIntoViewIfNeeded();
  const { x = 0, y = 0, width = 0 } = (await plot.boundingBox()) ?? {};
  await page.mouse.move(x + width / 4, y + 20);
  await page.mouse.down();
  await page.mouse.move(x + width / 2, y + 20);
  await page.mouse.up();
  const dragged = await shownSpan(page);
  const errors = [dragged.from - whole.from - whole.length / 4, dragged.length - whole.length / 4];
  check("dragging zooms to the dragged range", errors.every((error) => Math.abs(error) < whole.length / 200), dragged);
  await page.getByRole("button", { name: "Whole run" }).click();
  checkEqual("a button shows the whole run", await shownSpan(page), whole);
}

// The main job sends 100 messages a second. Sends pile up while the host has no power.
async function outageIsVisible(page: Page): Promise<void> {
  const label = "Broker loses power";
  await page.locator("#cell").selectOption({ label });
  const ticks = await page.locator("#overview .axis").last().locator("text").allTextContents();
  const top = Number(ticks.pop()?.replace(/,/g, ""));
  check("the axis fits the steady rate", top >= 100 && top <= 200, top);
  const peaks = await page.locator("#overview .peak").allTextContents();
  check("a clipped peak is marked with its value", peaks.some((text) => Number(text.replace(/\D/g, "")) > top), peaks);
  const timeline = (await dataOf(page)).cells.find((cell) => cell.name === label)?.timeline;
  const acked = timeline?.series.find((series) => series.name === "acked")?.values ?? [];
  const tenSeconds = acked.slice(-1 - 1e10 / (timeline?.step_ns ?? 1), -1).reduce((a, b) => a + b, 0);
  check("the chart ends with 10 s at the steady rate", Math.abs(tenSeconds - 1000) <= 5, tenSeconds);
}

async function appearances(name: string, page: Page): Promise<void> {
  const background = (): Promise<string> => page.evaluate(() => getComputedStyle(document.body).backgroundColor);
  checkEqual(`${name}: axe finds nothing serious in light mode`, await barriers(page), []);
  await page.emulateMedia({ colorScheme: "dark" });
  check(`${name}: dark mode is dark`, (await background()) !== "rgb(255, 255, 255)");
  checkEqual(`${name}: axe finds nothing serious in dark mode`, await barriers(page), []);
  await page.setViewportSize({ width: 390, height: 800 });
  await page.waitForFunction(() => (document.querySelector("svg")?.viewBox.baseVal.width ?? Infinity) <= 390);
  checkEqual(`${name}: a narrow screen needs no sideways scrolling`, await page.evaluate(() => document.documentElement.scrollWidth), 390);
  await page.emulateMedia({ media: "print" });
  checkEqual(`${name}: paper is white, even in dark mode`, await background(), "rgb(255, 255, 255)");
}

async function mainJob(): Promise<void> {
  const { page, noise } = await report("main-job", "--conf", join(ROOT, "docs/examples/broker.conf"), "--faults", "basic", "--seed", "1..3", "--verbose");
  const bottoms = await page.locator("h1, #answer").evaluateAll((all) => all.map((each) => each.getBoundingClientRect().bottom + scrollY));
  check("the verdict, the losses and the steps fit the first screen", bottoms.length === 2 && Math.max(...bottoms) < 800, bottoms);
  checkEqual("the first screen has the three faults", (await rowsOf(page, "Faults and their losses")).map((row) => row[1]), ["none", "none", "ALL"]);
  check("and the settings of its step", (await page.locator("#answer .step pre").innerText()).includes("inSyncReplicas=2"));
  await page.getByRole("button", { name: "Show 100 messages" }).click();
  checkEqual("a button lists more lost messages", (await rowsOf(page, "Lost messages")).length, 100);
  check("the page has D3's licence", /d3-scale ==[^=]*Mike Bostock[^=]*Redistribution/.test((await page.locator("footer").textContent()) ?? ""));
  await outageIsVisible(page);
  await zoomAndKeyboard(page);
  await page.locator("#cell").selectOption({ index: 0 });
  await page.locator("#losses").getByRole("link", { name: "The host is destroyed" }).click();
  check("a loss leads to its timeline", (await page.locator("#timeline").innerText()).includes("Broker host destroyed"));
  check("and has its cause beside it", (await page.locator("#losses").innerText()).includes("the only copy"));
  checkEqual("the fixes have their table", (await rowsOf(page, "Under these faults only")).map((row) => row[1]), ["-", "2", "4"]);
  await appearances("main-job", page);
  await page.evaluate(() => {
    addEventListener("beforeprint", () => (document.title = `${document.querySelectorAll("main details:not([open])").length} folded`));
  });
  await page.pdf();
  checkEqual("printing unfolds every list", await page.title(), "0 folded");
  checkEqual("no console message, exception or request during use", noise, []);
}

// Gives the page of mainJob a verdict with risks, a row for two cells, and aligned notes.
async function risks(): Promise<void> {
  const data = await dataOf((await open("main-job/report.html")).page);
  const aligned = "kill    1 s";
  const changed: Report = {
    ...data,
    word: "PASS WITH RISKS",
    table: [...data.table.slice(0, 2), ["2 other faults", "none"]],
    notes: [["Risks", "There are two."], ["", aligned]],
  };
  const text = read("main-job/report.html").replace(/(id="data"[^>]*>)[^<]*/, (_, tag: string) => tag + JSON.stringify(changed).replace(/</g, "\\u003c"));
  writeFileSync(join(FOLDER, "risks.html"), text);
  const { page, noise } = await open("risks.html");
  checkEqual("the verdict has the word of the data", await page.locator("h1 .pass-with-risks").innerText(), changed.word);
  checkEqual("a row that sums up several cells cannot be selected", await page.locator("#summary input").count(), 1);
  check("the page opens with a row of the table", await page.locator("#summary input").isChecked());
  await page.locator("#cell").selectOption({ index: 2 });
  check("a cell without a row can be shown", (await page.locator("#overview h2").innerText()).startsWith(data.cells[2]?.name ?? "?"));
  checkEqual("a note keeps its spaces", await page.locator("#notes dd").last().innerText(), aligned);
  await appearances("risks", page);
  checkEqual("risks: no console message, exception or request", noise, []);
}

// These are the negative controls of the checks above. They use the page of mainJob.
async function seededBugs(): Promise<void> {
  const text = read("main-job/report.html");
  const result = JSON.parse(read("main-job/result.json")) as Result;
  writeFileSync(join(FOLDER, "wrong.html"), text.replace(/"acked":(\d+)/, '"acked":1$1'));
  const wrong = await differences((await open("wrong.html")).page, result);
  check("a wrong figure is noticed", wrong.length === 1, wrong);
  writeFileSync(join(FOLDER, "noisy.html"), text.replace(/<meta http-equiv[^>]*>/, "").replace("<footer>", '<footer><img src="missing.png">'));
  const { page, noise } = await open("noisy.html");
  check("an image without a description is noticed", (await barriers(page)).some((finding) => finding.startsWith("image-alt")));
  check("a request and a console error are noticed", ["request", "console"].every((kind) => noise.some((line) => line.startsWith(kind))), noise);
}

async function controllerMode(): Promise<void> {
  const drill = ["controller/windows/no-all-ack", "--seed", "1"];
  const { page, result } = await report("controller", ...drill);
  await page.locator("#cell").selectOption({ index: 0 });
  const id = (await dataOf(page)).cells[0]?.id;
  const election = result.cells.find((cell) => cell.id === id)?.runs[0]?.failover?.elections[0];
  const events = await rowsOf(page, "Events");
  const at = moment(election?.serving_ns ?? 0);
  check("the elected broker becomes the master at the time of the result", events.some((row) => row.join() === `${at},Broker ${election?.broker ?? ""},master`), [election, events]);
  check("the SyncStateSet shrinks to the new master", events.some((row) => row[1]?.startsWith("SyncStateSet") && row[2] === election?.broker), events);
  await page.locator("#lanes rect.master").first().hover({ force: true });
  checkEqual("a state has a tooltip", await page.locator("#lanes .overlay ~ title").first().textContent(), "master");
  const panels = await page.locator("#lanes .legend strong").allTextContents();
  checkEqual("the timeline has all seven measurements", panels.map((title) => title.split(" ")[0]), ["Sends", "Latency", "Unanswered", "Replication", "Unflushed", "Dirty", "Disk"]);
  checkEqual("--out does not change the result", read("controller/result.json"), drydock("run", ...drill, "--json").stdout);
}

async function fencedMode(): Promise<void> {
  const { page, result } = await report("fenced", "fenced/young-topic", "--seed", "1");
  await page.locator("#cell").selectOption({ index: 0 });
  const id = (await dataOf(page)).cells[0]?.id;
  const hosts = result.cells.find((cell) => cell.id === id)?.runs[0]?.fencing?.takeovers.map(({ host }) => `held by ${host}`);
  const holders = (await rowsOf(page, "Events")).map((row) => row[2]).filter((what) => what?.startsWith("held by"));
  check("the reservation moves with each takeover", holders.length > 0 && holders.join() === hosts?.join(), [holders, hosts]);
}

async function promotionIncident(): Promise<void> {
  const { page } = await report("promotion", "playbooks/promotion-incident");
  await page.locator("#cell").selectOption({ label: "incident" });
  const events = (await rowsOf(page, "Events")).map((row) => row.slice(1).join(": "));
  const chain = [
    "master-host: host.destroy begins",
    "Broker broker-a: down",
    "Route of producer: stale: broker-a",
    "Routes in name-server: 1 broker",
    "Route of producer: no route",
    "Broker broker-a-s: master",
    "Route of producer: broker-a-s",
  ];
  const places = chain.map((link) => events.indexOf(link));
  check("the timeline has the states of the incident in their order", places.every((place, i) => place > (places[i - 1] ?? -1)), events);
  check("the lost messages are drawn", ((await page.locator("#lanes .series.lost").getAttribute("d")) ?? "") !== "");
}

async function userText(): Promise<void> {
  const drill = readFileSync(join(ROOT, "scenarios/linux/pool-loses-messages.json"), "utf8");
  writeFileSync(join(FOLDER, "<i>.json"), drill.replace(/"title": "[^"]*"/, `"title": ${JSON.stringify(MARKUP)}`));
  const done = drydock("run", "<i>.json", "--seed", "1", "--out", "markup");
  const { page, noise } = await open("markup/report.html");
  check("a failed drill has a page that says so", done.status === 1 && (await page.locator("h1").innerText()).startsWith("FAIL"), done);
  check("markup in a title stays text", (await page.locator("#heading").innerText()).startsWith(MARKUP));
  check("markup in a file name stays text", (await page.locator("code").innerText()).includes("<i>.json"));
  checkEqual("markup makes no element and no request", [await page.locator("#injected, img, i").count(), noise], [0, []]);
  checkEqual("axe finds nothing serious on a failed drill's page", await barriers(page), []);

  writeFileSync(join(FOLDER, "typo.conf"), "flushDiskType=SYNC\n");
  const refused = drydock("run", "--conf", "typo.conf", "--strict", "--out", "markup");
  await page.reload();
  const verdict = await page.locator("h1").innerText();
  check("a run that does not finish replaces the old page", refused.status === 2 && verdict.startsWith("INCONCLUSIVE") && noise.length === 0, [verdict, noise]);
}

async function trend(): Promise<void> {
  drydock("explore", "--mode", "single", "--runs", "3", "--store", "runs.db");
  drydock("explore", "--mode", "single", "--runs", "8", "--store", "runs.db", "--bug", "pull-skips-message");
  const done = drydock("runs", "runs.db", "--html", "trend.html");
  const { page, noise } = await open("trend.html");
  const printed = drydock("runs", "runs.db", "--trend").stdout.trim().split("\n").slice(1);
  const rows = await rowsOf(page, "Explorations");
  const words = (text: string): string => text.replace(/,(?=\d{3})/g, "").split(/\s+/).filter((word) => word !== "-").join(" ");
  check("the trend has both explorations", done.status === 0 && rows.length === 2, done);
  checkEqual("the trend's figures are those of --trend", rows.map((row) => words(row.slice(1, 9).join(" "))), printed.map(words));
  const failed = rows[0]?.[5] ?? "";
  checkEqual("the first chart has the failed runs, the oldest first", await page.locator("svg").first().locator("title").allTextContents(), ["No. 1: 0", `No. 2: ${failed}`]);
  const signatures = await rowsOf(page, "Failures");
  check("every failed run is listed under a signature", Number(failed) > 0 && signatures.reduce((sum, row) => sum + Number(row[1]), 0) === Number(failed), signatures);
  await appearances("trend", page);
  drydock("runs", "runs.db", "--where", "seed=none", "--html", "trend.html");
  await page.reload();
  checkEqual("an empty selection has a page", await page.locator("h1").innerText(), "0 of 0 runs failed in 0 explorations");
  checkEqual("trend: no console message, exception or request", noise, []);
}

async function combinedReport(): Promise<void> {
  const hostile = `<b id="injected">&amp;.json`;
  writeFileSync(join(FOLDER, hostile), JSON.stringify({ load: { producers: { p: { rate: 5 } } } }));
  const done = drydock("run", hostile, "quarterly/failover", "--seed", "1", "--out", "combined");
  const { page, noise } = await open("combined/report.html");
  checkEqual("combined: the verdict is that of the summary", await page.locator("h1").innerText(), done.stdout.trim().split("\n").pop());
  checkEqual("combined: the name of a drill stays text", await page.locator("a").allInnerTexts(), [hostile, "quarterly/failover"]);
  checkEqual("combined: no console message, exception or request", [...noise], []);
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    checkEqual(`combined: axe finds nothing serious in ${colorScheme} mode`, await barriers(page), []);
  }
  await page.locator("a").first().click();
  await page.waitForSelector("#summary");
  check("combined: a row leads to the drill's own page", !page.url().endsWith("combined/report.html"), page.url());
}

function badTrendInput(): void {
  const database = read("runs.db");
  for (const [cause, ...words] of [
    ["is not earlier output", "runs.db", "--html", "./runs.db"],
    ["cannot be written", "runs.db", "--html", "no/such/new.html"],
    ["not a database", "trend.html", "--html", "new.html"],
    ["there is no column", "runs.db", "--html", "new.html", "--where", "colour=red"],
  ] as [string, ...string[]][]) {
    const { status, stderr } = drydock("runs", ...words);
    const untouched = !existsSync(join(FOLDER, "new.html")) && read("runs.db") === database;
    check(`runs --html is refused in one line: ${cause}`, status === 2 && stderr.includes(cause) && !stderr.trim().includes("\n") && untouched, stderr);
  }
}

void main(mainJob, risks, seededBugs, controllerMode, fencedMode, promotionIncident, userText, combinedReport, trend, badTrendInput, ownRun);
