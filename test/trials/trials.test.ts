/**
 * Clusters of the built executable under faults, in a short form. The repeats add each scenario that no other test tells, and the
 * release tier has all of them. Scenarios that need network namespaces, or the right to mount, are skipped by name where
 * there are none. `bun scripts/trials.ts` runs them longer.
 *
 * @module
 */

import { expect, test } from "bun:test";
import type { Verdict } from "../../scripts/trials/run-scenario.ts";
import { scenarios } from "../../scripts/trials/scenarios/all.ts";
import { abilitiesOf } from "../../scripts/trials/world/abilities.ts";
import { sandboxLacks } from "../../scripts/trials/world/sandbox.ts";
import { bun, projectRoot } from "../../scripts/steps/project.ts";
import { canMount } from "../store/tmpfs.ts";
import { builtExecutable } from "../support/built-executable.ts";
import { isReleaseTier } from "../support/release-tier.ts";

/** Only for a trial that hangs: the longest takes a minute on an idle machine. */
const timeoutMs = 480_000;
const lacksNamespaces = sandboxLacks();
const { replicates } = await abilitiesOf(await builtExecutable());

/** What test/e2e tells of the executable as well, or every story of test/sim/ledger of the same code on a simulated network. */
const toldElsewhere = ["alone", "flipped-bit", "cut-link", "restart-two", "join-late", "long-absence"];
const isLong = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1";
/** One kill, one partition, and the scenarios that have shown a fault. */
const inEveryRun = ["kill-home", "partition", "damaged-page", "copied-directory"];

for (const { name, what, needs, nodes } of scenarios) {
  // These need a second executable, which only scripts/trials.ts takes.
  if (needs === "another version") continue;
  if (!isLong && toldElsewhere.includes(name)) continue;
  if (!isReleaseTier && !inEveryRun.includes(name)) continue;
  const lacks =
    needs === "small disk"
      ? lacksNamespaces !== undefined && !canMount
      : needs !== undefined &&
        (lacksNamespaces !== undefined || (needs === "slow links" && !Bun.which("gcc")));
  const hasNoCopies = nodes !== 1 && !replicates;
  const needed = [...(needs === undefined ? [] : [needs]), ...(hasNoCopies ? ["copies on other nodes"] : [])];
  test.skipIf(lacks || hasNoCopies)(
    `${name}: ${what}${needed.length === 0 ? "" : ` (needs ${needed.join(", ")})`}`,
    async () => {
      const { counts, violations } = await shortTrial(name);
      expect(violations).toEqual([]);
      expect(counts?.acknowledged ?? 0).toBeGreaterThan(50);
    },
    timeoutMs,
  );
}

/** Runs a scenario with little load in a process that is killed if it does not end. */
async function shortTrial(name: string): Promise<Verdict> {
  const server = await builtExecutable();
  // The time to settle stays the default: a node may wait 30 s before it offers an archive again.
  const short = ["--pace", "1", ...(isReleaseTier ? [] : ["--pause", "100"]), "--json"];
  const child = Bun.spawn([bun, "scripts/trials.ts", name, "--server", server, ...short], {
    ...{ cwd: projectRoot, stdio: ["ignore", "pipe", "pipe"], timeout: timeoutMs - 10_000 },
  });
  const [out, err] = await Promise.all([child.stdout.text(), child.stderr.text(), child.exited]);
  const line = out.split("\n").find((each) => each.startsWith("{"));
  if (line === undefined) throw new Error(`The trial gave no verdict:\n${err}`);
  return JSON.parse(line) as Verdict;
}
