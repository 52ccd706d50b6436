import type { Database } from "bun:sqlite";
import { queryOnce } from "../sqlite-failure.ts";
import { releasedParentMax } from "./value-writer.ts";

const descriptions = {
  unused: "shared values that nothing refers to",
  childless: "references to shared values that are missing",
  parentless: "references to shared values from an entry or a list that is missing",
};

type FaultKind = keyof typeof descriptions;

export function valueFaultTexts(counts: Readonly<Record<FaultKind, number>>): string[] {
  return (Object.keys(descriptions) as FaultKind[])
    .filter((kind) => counts[kind] > 0)
    .map((kind) => `${descriptions[kind]}: ${counts[kind]}`);
}

/** Checks that no value is without a reference, and no reference without its value. Reading the entries checks the bytes. */
export function valueFaults(db: Database): string[] {
  const count = (rows: string): number => Number(queryOnce(db, `SELECT count(*) FROM ${rows}`)[0]?.[0]);
  return valueFaultTexts({
    unused: count("shared_value WHERE NOT EXISTS (SELECT 1 FROM shared_part WHERE child = id)"),
    childless: count("shared_part WHERE NOT EXISTS (SELECT 1 FROM shared_value WHERE id = child)"),
    parentless: count(`shared_part WHERE parent > ${releasedParentMax}
      AND NOT EXISTS (SELECT 1 FROM shared_value WHERE id = parent) AND NOT EXISTS (SELECT 1 FROM heap WHERE position = -parent)`),
  });
}
