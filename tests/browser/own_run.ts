/// <reference types="node" />
// The page of a run of a user's own programs.
import { spawnSync } from "node:child_process";

import { barriers, check, checkEqual, FOLDER, open, rowsOf } from "./support";

export async function ownRun(): Promise<void> {
  const { stdout } = spawnSync(process.env.LEASE_EXAMPLE ?? "", { cwd: FOLDER, encoding: "utf8" });
  const { page, noise } = await open("lease.html");
  checkEqual("own run: the verdict is that of the text", await page.locator("h1").innerText(), stdout.trim().split("\n").pop()?.replace(":", ""));
  const plan = await page.locator("#plan pre").innerText();
  check("own run: the plan is that of the text", plan.includes('"do"') && stdout.includes(plan), plan);
  const lanes = (await page.locator("#lanes").textContent()) ?? "";
  check("own run: faults, programs and states have lanes", ["Fault ", "Program a", "State of b", "holder"].every((text) => lanes.includes(text)), lanes);
  const issued = (await rowsOf(page, "Log")).map(([, , text = ""]) => text).filter((text) => text.startsWith("issues"));
  checkEqual("own run: the log shows one number twice", issued.length - new Set(issued).size, 1);
  checkEqual("own run: no console message, exception or request", [...noise], []);
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    checkEqual(`own run: axe finds nothing serious in ${colorScheme} mode`, await barriers(page), []);
  }
}
