/**
 * The three agents of examples/causes, with the built executable.
 *
 * @module
 */

import { expect, setDefaultTimeout, test } from "bun:test";
import { projectRoot } from "../../scripts/steps/project.ts";
import { findPython, needsPython, pythonEnvironment } from "../../scripts/steps/python-environment.ts";
import { outputOf } from "../../scripts/steps/run.ts";
import { builtExecutable } from "../support/built-executable.ts";

setDefaultTimeout(300_000);

const canRun = (await findPython()) !== undefined && Bun.which("node") !== null;

test.skipIf(!canRun)(`a wrong refund is traced and proved offline (${needsPython}, and node)`, async () => {
  const [python, executable] = await Promise.all([pythonEnvironment("quick"), builtExecutable()]);
  const output = await outputOf([python, `${projectRoot}/examples/causes/run.py`, executable]);
  const [, work, why, effects, , verified, byte, link, leftOut] = output.split(/^# .*\n/m);
  const chain = ["payments/refunds@1", "plans/complaints@1", "research/facts@1", "research/reports@1"];

  expect(work).toContain("cashier: refunded 35 EUR on invoice 5534");
  expect(entriesIn(why)).toEqual(chain);
  expect(why).toMatch(/cashier.*\n.*planner.*\n.*researcher.*order 1182 was never delivered/);
  expect(entriesIn(effects)).toEqual([
    "research/facts@1",
    "plans/complaints@1",
    "payments/refunds@1",
    "payments/mail@1",
  ]);
  expect(verified).toMatch(/^proven\tchain\tpayments\/refunds@1/m);
  expect(entriesIn(verified)).toEqual(chain);
  expect(byte).toMatch(/^error: "payments\/refunds@1".*payload/m);
  expect(link).toMatch(/^error: "plans\/complaints@1".*signed root/m);
  expect(leftOut).toMatch(/^error: .*"research\/facts@1".*no such entry/m);
});

/** Returns the entries that a section names, each once. */
function entriesIn(section = ""): string[] {
  return [...new Set(section.match(/[\w/]+@\d+/g))];
}
