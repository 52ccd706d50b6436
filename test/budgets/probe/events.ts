/**
 * All threads append what they count to one file, a line for each event.
 *
 * @module
 */

import { openSync, writeSync } from "node:fs";
import type { Counter } from "../work.ts";

const file = openSync(process.env["PROBE_EVENTS"] ?? "", "a");

export function count(counter: Counter, label: string): void {
  writeSync(file, `${counter}\t${label}\n`);
}

export function countStatement(sql: string): void {
  const label = sql.replaceAll(/(?:\/\*.*?\*\/|\s)+/g, " ").trim();
  count("statements", label);
  if (/^(?:SELECT|WITH)\b.*catalog/.test(label)) count("catalogQueries", label);
}
