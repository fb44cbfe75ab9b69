// Reads the page's data and draws it.
import { repaint } from "./charts";
import type { OwnRun, Report, Trend } from "./data";
import { showOwnRun } from "./own_run";
import { showReport } from "./report";
import { showTrend } from "./trend";

const main = document.querySelector("main") ?? document.body;
const data = JSON.parse(document.getElementById("data")?.textContent ?? "") as OwnRun | Report | Trend;
if (data.page === "report") showReport(main, data);
else if (data.page === "own-run") showOwnRun(main, data);
else showTrend(main, data);
repaint(main);

let width = main.clientWidth;
addEventListener("resize", () => {
  if (width !== main.clientWidth) repaint(main);
  width = main.clientWidth;
});

// On paper, everything is unfolded and the charts have the width of the sheet.
let unfolded: HTMLDetailsElement[] = [];
addEventListener("beforeprint", () => {
  unfolded = [...main.querySelectorAll("details")].filter((details) => !details.open);
  for (const details of unfolded) details.open = true;
  repaint(main, true);
});
addEventListener("afterprint", () => {
  for (const details of unfolded) details.open = false;
  repaint(main);
});
