/**
 * Lets simulated clusters live through random faults, one for each seed, and prints what was violated in which. Ends with 1
 * if anything was. Every run of one seed with the same options is the same. An option that is not given is drawn from the seed.
 *
 * @module
 */

import { parseArgs } from "node:util";
import { defined } from "../src/core/defined.ts";
import { writeCopiesValues } from "../src/core/write-copies.ts";
import { editSources } from "../test/sim/ledger/edited-sources.ts";
import { mixedRange } from "../test/sim/ledger/mix.ts";
import { smallBounds } from "../test/sim/ledger/small-bounds.ts";

const { values } = parseArgs({
  options: {
    from: { type: "string" },
    seeds: { type: "string" },
    story: { type: "string" },
    versions: { type: "string" },
    nodes: { type: "string" },
    operations: { type: "string" },
    contexts: { type: "string" },
    "write-copies": { type: "string" },
    membership: { type: "string" },
    weather: { type: "string" },
    trace: { type: "boolean", default: false },
    bounds: { type: "string", default: "usual" },
  },
});
const bounds = oneOf("bounds", ["usual", "small"]);
if (bounds === "small") await editSources(smallBounds);
// Only now, with the bounds that were asked for.
const { commandOf, kindsOf, runSeed } = await import("../test/sim/ledger/seeds.ts");

const from = numberOf("from") ?? 1;
const seeds = numberOf("seeds") ?? 1000;
const given = defined({
  story: oneOf("story", ["long", "short"]),
  versions: oneOf("versions", ["current", "mixed", "released"]),
  nodes: numberOf("nodes"),
  operations: numberOf("operations"),
  contexts: numberOf("contexts"),
  writeCopies: oneOf("write-copies", writeCopiesValues),
  membership: oneOf("membership", ["swim", "slow-swim", "flapping"]),
  weather: oneOf("weather", ["calm", "usual", "storm"]),
});
// Only the real protocol can forget and replace nodes, as short stories do.
const story = given.story ?? (given.membership === "flapping" ? "long" : undefined);
const sums = { violating: 0, acknowledged: 0, unknown: 0, calls: 0 };
for (let seed = from; seed < from + seeds; seed++) {
  const range = { ...mixedRange(seed, story), ...given };
  const { violations, ...told } = await runSeed(range, seed, {
    print: values.trace ? console.log : undefined,
  });
  sums.acknowledged += told.acknowledged;
  sums.unknown += told.unknown;
  sums.calls += told.calls;
  if (violations.length === 0) continue;
  sums.violating += 1;
  console.log(`seed ${seed}: ${kindsOf(violations).join(", ")}`);
  for (const text of violations.slice(0, 8)) console.log(`  ${text}`);
  console.log(`  ${commandOf(range, seed)} --bounds ${bounds}`);
}
const { user, system } = process.cpuUsage();
console.log(
  `${seeds} seeds in ${((user + system) / 1e6).toFixed(1)} s of CPU: ${sums.violating} with violations; ` +
    `${sums.acknowledged} entries acknowledged, ${sums.unknown} answers that were none, ${sums.calls} calls between nodes`,
);
process.exit(sums.violating > 0 ? 1 : 0);

function numberOf(name: keyof typeof values): number | undefined {
  if (values[name] === undefined) return undefined;
  const value = Number(values[name]);
  if (!Number.isSafeInteger(value) || value < 1)
    throw new Error(`--${name} is no positive number: ${values[name]}`);
  return value;
}

function oneOf<const Value extends string>(
  name: keyof typeof values,
  known: readonly Value[],
): Value | undefined {
  if (values[name] === undefined) return undefined;
  const value = known.find((one) => one === values[name]);
  if (value === undefined) throw new Error(`--${name} is one of ${known.join(", ")}, not ${values[name]}`);
  return value;
}
