/**
 * Runs one step of every JavaScript scenario with the adapters of a release, and writes the results as JSON.
 *
 *   bun run-step.ts CHECKOUT EXECUTABLE write|read|resume VERSION URL OUTPUT
 *
 * @module
 */

import { observeRead, observeResume } from "../../../test/adapters/released/observe.ts";
import { importFrom, type Setup } from "../../../test/adapters/released/scenario.ts";
import { scenarios } from "../../../test/adapters/released/scenarios.ts";

const [checkout = "", executable = "", step, version = "", url = "", output = ""] = process.argv.slice(2);
const client = (await importFrom(checkout, "client")).createLedgerClient({ url });
const setup: Setup = { checkout, executable, url, client, writer: "javascript" };
const results: Record<string, object> = {};
for (const [name, scenario] of Object.entries(scenarios)) {
  if (Bun.semver.order(scenario.since, version) > 0) continue;
  if (step === "write") await scenario.write(setup);
  results[name] =
    step === "resume" ? await observeResume(scenario, setup) : { read: await observeRead(scenario, setup) };
}
await Bun.write(output, JSON.stringify(results));
// The producers of the unfinished streams are still waiting.
process.exit(0);
