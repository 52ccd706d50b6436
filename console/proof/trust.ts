/**
 * What this browser remembers: the keys that the user trusts, and the newest checkpoints that they have signed.
 *
 * @module
 */

import { signal } from "@preact/signals";
import { hex } from "../../src/core/hex.ts";
import type { CheckpointMemory } from "./check-window.ts";
import { signerOf } from "../../src/core/tlog/node-key.ts";
import { keysMax } from "./keys.ts";

const checkpointsMax = 500;

type List = "keys" | "checkpoints";
/** Lists that the browser refused to store. They last as long as the page. */
const unstored = new Map<List, readonly string[]>();

function read(list: List): readonly string[] {
  try {
    return unstored.get(list) ?? localStorage.getItem(`converge-ledger/${list}`)?.match(/.+/g) ?? [];
  } catch {
    return [];
  }
}

function write(list: List, lines: readonly string[]): void {
  try {
    localStorage.setItem(`converge-ledger/${list}`, lines.join("\n"));
    unstored.delete(list);
  } catch {
    unstored.set(list, lines);
  }
  refresh();
}

export const trustedKeys = signal(read("keys"));

function refresh(): void {
  const keys = read("keys");
  if (keys.join() !== trustedKeys.peek().join()) trustedKeys.value = keys;
}

addEventListener("storage", refresh);

export function trust(keys: readonly string[]): void {
  const all = [...new Set([...read("keys"), ...keys])];
  if (all.length > keysMax) throw new Error(`At most ${keysMax} keys can be trusted. Forget one first.`);
  write("keys", all);
}

/** The checkpoints of a signer are forgotten with its last key. */
export function forget(key: string): void {
  const keys = read("keys").filter((other) => other !== key);
  const names = keys.map(nameIn);
  const isCovered = (origin: string): boolean =>
    names.includes(origin) || names.includes(signerOf(origin) ?? "");
  write(
    "checkpoints",
    read("checkpoints").filter((line) => isCovered(nameIn(line))),
  );
  write("keys", keys);
}

/** Keys and remembered checkpoints both begin with a name and a plus. */
export function nameIn(line: string): string {
  return line.split("+", 1)[0] ?? "";
}

export const checkpointMemory: CheckpointMemory = {
  all: () =>
    read("checkpoints").map((line) => {
      const [origin = "", size, root = ""] = line.split("+");
      return { origin, size: Number(size), root };
    }),
  keep({ origin, size, root }) {
    if (this.all().some((known) => known.origin === origin && known.size >= size)) return;
    const others = read("checkpoints").filter((line) => nameIn(line) !== origin);
    write("checkpoints", [`${origin}+${size}+${hex(root)}`, ...others].slice(0, checkpointsMax));
  },
};
