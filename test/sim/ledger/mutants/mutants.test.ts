import { describe, expect, test } from "bun:test";
import { mutants } from "./mutants.ts";
import { notice } from "./notice.ts";
import seeds from "./seeds.json";

/** After a change of the sources a seed may tell another story; then one of the next mostly shows the same. */
const tries = 8;
const limitMs = 480_000;

/** Two at a time. */
const lanes: Promise<unknown>[] = [Promise.resolve(), Promise.resolve()];

describe("simulation finds what breaks without the rule", () => {
  for (const [index, { name, rule }] of mutants.entries()) {
    test.concurrent(
      `${rule} (${name})`,
      async () => {
        const from = new Map(Object.entries(seeds)).get(name) ?? 1;
        const { seed, others } = await inLane(index, () => notice(name, from, tries));
        const found = others.length === 0 ? "nothing" : others.join(", ");
        const advice = `\`bun test/sim/ledger/mutants/find.ts ${name}\` looks for a story that shows it, and remembers that.`;
        if (seed === undefined)
          expect.unreachable(`Stories ${from} to ${from + tries - 1} found ${found}. ${advice}`);
      },
      limitMs,
    );
  }
});

function inLane<Result>(index: number, task: () => Promise<Result>): Promise<Result> {
  const lane = index % lanes.length;
  const result = (lanes[lane] ?? Promise.resolve()).then(task);
  lanes[lane] = result.catch(() => {});
  return result;
}
