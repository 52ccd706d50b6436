/**
 * Parses JSON so that `JSON.stringify` writes each number as it was written, such as `19.90` or `1e3`. The numbers stay ordinary
 * ones: the object or list that holds such a number gets a hidden `toJSON`, which a copy of it lacks.
 *
 * @module
 */

import { exactNumberOf, rawNumber, reviveNumbers } from "./exact-json.ts";

/** JavaScript writes every other number as it is. */
const doubtfulNumber = /[:,[]\s*(-0|-?\d{16,}|-?\d+[.eE][\d.eE+-]+)\s*(?=[,\]}])/g;
const spellings = new WeakMap<object, Map<string, string>>();

/** Tells if JSON may have a number that JavaScript would write in another way. */
export function mayHaveSpellings(text: string): boolean {
  if (/^\s*[-\d]/.test(text)) return String(Number(text)) !== text;
  for (const { 1: written, index } of text.matchAll(doubtfulNumber)) {
    // A name that ends with an escaped quotation mark is within a string.
    const isEmbedded = text[index - 1] === '"' && text[index - 2] === "\\" && text[index - 3] !== "\\";
    if (!isEmbedded && String(Number(written)) !== written) return true;
  }
  return false;
}

/** `revive` may replace a number that a double would round with a value that keeps its digits. */
export function parseWithSpellings(
  text: string,
  revive: (value: number, source: string) => unknown = exactNumberOf,
): unknown {
  return reviveNumbers(text, (value, source, holder, name) => {
    const revived = revive(value, source);
    if (typeof revived !== "number" || String(value) === source) return revived;
    if (!spellings.has(holder)) {
      if (Object.hasOwn(holder, "toJSON")) return rawNumber(source);
      spellings.set(Object.defineProperty(holder, "toJSON", { value: toJSON, writable: true }), new Map());
    }
    spellings.get(holder)?.set(name, source);
    return value;
  });
}

/** Returns an object or a list whose own numbers keep their spelling when they are taken out or copied. They are then no numbers. */
export function asWritten<Holder extends object>(holder: Holder): Holder {
  const written = "toJSON" in holder ? spellings.get(holder) : undefined;
  if (written === undefined) return holder;
  const members = Object.entries(holder).map(([name, value]: [string, unknown]) => {
    const source = written.get(name);
    return [name, source !== undefined && value === Number(source) ? rawNumber(source) : value] as const;
  });
  return (Array.isArray(holder) ? members.map(([, value]) => value) : Object.fromEntries(members)) as Holder;
}

function toJSON(this: object): object {
  return asWritten(this);
}
