/**
 * Puts servers that share one PostgreSQL database through faults under load, and checks all that their clients were told:
 *
 *   bun scripts/postgres-trials.ts [FAULT...] [--rounds N] [--servers 2..4] [--control]
 *   bun scripts/postgres-trials.ts --upgrade-from EXECUTABLE [--rounds N] [--servers 2..4]
 *
 * With --control the protection against each fault is taken away, and errors must be found. It starts a database of its own.
 * With --upgrade-from the servers begin as that executable of a released version, and are replaced one at a time.
 * Ends with 1 if a trial fails.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { lacksPostgres } from "../test/support/postgres-server.ts";
import { faults } from "./postgres-trials/faults.ts";
import { Hosts } from "./postgres-trials/hosts.ts";
import { report } from "./postgres-trials/report.ts";
import { runTrial } from "./postgres-trials/trial.ts";
import { upgradeFrom } from "./postgres-trials/upgrade.ts";

const { values, positionals } = parseArgs({
  args: Bun.argv.slice(2),
  allowPositionals: true,
  options: {
    rounds: { type: "string", default: "10" },
    servers: { type: "string", default: "3" },
    control: { type: "boolean", default: false },
    "upgrade-from": { type: "string" },
  },
});
const names = faults.map(({ name }) => name);
const chosen = (positionals.length > 0 ? positionals : names).map(
  (name) =>
    faults.find((fault) => fault.name === name) ??
    refuse(`${name} is no fault; choose from ${names.join(", ")}`),
);
const released = values["upgrade-from"];
if (released !== undefined && !existsSync(released)) refuse(`--upgrade-from: ${released} does not exist`);
if (released !== undefined && (values.control || positionals.length > 0))
  refuse("--upgrade-from takes no fault and no --control");
if (!/^[1-9]\d*$/.test(values.rounds)) refuse("--rounds must be a whole number from 1 on");
if (!/^[2-4]$/.test(values.servers)) refuse("--servers must be 2, 3 or 4");
if (lacksPostgres) refuse("PostgreSQL is missing; install it, or put its initdb on the PATH");

for (const fault of released === undefined ? chosen : [upgradeFrom(resolve(released))]) {
  const options = {
    fault,
    rounds: Number(values.rounds),
    servers: Number(values.servers),
    isControl: values.control,
  };
  try {
    await using hosts = await Hosts.start();
    const result = await runTrial(hosts, options);
    console.log(report(options, result));
    if (result.problems.length > 0) process.exitCode = 1;
  } catch (error) {
    console.log(`FAILED ${fault.name}:`, error);
    process.exitCode = 1;
  }
}

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}
