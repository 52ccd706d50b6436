import { describe, expect, test } from "bun:test";
import { readdir } from "node:fs/promises";
import { rawPublicKey } from "../../src/record/proofs/keys/ed25519.ts";
import { hashedOrigin, parseHashedOrigin } from "../../src/core/tlog/hashed-origin.ts";
import { canBeMetTwice, meetsQuorum, noWitnesses, type Policy } from "../../src/core/tlog/policy.ts";
import { formatVerifierKey } from "../../src/core/tlog/verifier-key.ts";
import { ContextStates } from "../../src/record/witness/context-states.ts";
import { WitnessFiles } from "../../src/record/witness/files.ts";
import { parseLogRule } from "../../src/record/witness/witnessed-logs.ts";
import { referenceHasher as hasher } from "../hash/reference-hasher.ts";
import { sampleKey } from "../proofs/tlog/sample-log.ts";
import { SeededRandom } from "../sim/harness/seeded-random.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

const originsMax = 20;

/** Stores `size` for a context, and returns the size before; "full" if there is no room. */
function advance(
  states: ContextStates,
  ordinal: number,
  size: number,
  ledgerName = "ledger",
): Promise<number | "full"> {
  // Several contexts share a file.
  const origin = { ledgerName, hash: `00${ordinal % 4}${String(ordinal).padStart(61, "0")}`, generation: 1 };
  return states.withState(origin, async ({ kept, replace }) =>
    (await replace({ size, root: new Uint8Array(32).fill(size) }, originsMax)) ? (kept?.size ?? 0) : "full",
  );
}

describe("the states of contexts", () => {
  test("stay within the bound of their ledger when requests race, and after a restart", async () => {
    using folder = temporaryDirectory();
    const files = new WitnessFiles(folder.path);
    const ordinals = Array.from({ length: 30 }, (_, at) => at);
    const states = new ContextStates(files);
    const before = await Promise.all(ordinals.map((ordinal) => advance(states, ordinal, 3)));
    expect(before.filter((size) => size === 0)).toHaveLength(originsMax);
    const restarted = new ContextStates(files);
    const after = await Promise.all(ordinals.map((ordinal) => advance(restarted, ordinal, 5)));
    expect(after).toEqual(before.map((size) => (size === 0 ? 3 : "full")));
    expect(await advance(restarted, 0, 1, "another")).toBe(0);
  });

  test("do not begin again when a line is lost", async () => {
    using folder = temporaryDirectory();
    const files = new WitnessFiles(folder.path);
    const states = new ContextStates(files);
    for (const ordinal of [0, 4]) await advance(states, ordinal, 3);
    const [name = ""] = await readdir(files.pathOf(""));
    await files.write(name, (await files.read(name))?.replace(/\n.*$/, "") ?? "");
    await expect(advance(states, 4, 1)).rejects.toThrow("is damaged");
    expect(await advance(new ContextStates(files), 1, 1)).toBe(0);
  });

  test("are written once for a repeated request, but again after a write that has failed", async () => {
    const stored = new Map<string, string>();
    let writes = 0;
    const write = async (name: string, text: string): Promise<void> => {
      stored.set(name, text);
      if (++writes === 2) throw new Error("the folder was not synced");
    };
    const states = new ContextStates({ read: async (name) => stored.get(name), write });
    for (const size of [3, 3, 4, 4, 4]) await advance(states, 0, size).catch(String);
    expect(writes).toBe(3);
  });
});

test("a line `contexts` takes the key of a log of logs and a bound", () => {
  const keyOf = (name: string): string => formatVerifierKey(name, rawPublicKey(sampleKey(1)), hasher);
  const key = keyOf("a.example/b/n1@5000");
  expect(parseLogRule(`contexts ${key}`, hasher)).toMatchObject({
    ledgerName: "a.example/b",
    originsMax: 200_000,
  });
  expect(parseLogRule(`contexts\t${key}  7`, hasher)).toMatchObject({ originsMax: 7 });
  for (const bound of ["0", "1000001", "1e3", "7 8"])
    expect(() => parseLogRule(`contexts ${key} ${bound}`, hasher)).toThrow("from 1 to 1000000");
  expect(() => parseLogRule("contexts", hasher)).toThrow("verifier key");
  expect(() => parseLogRule(`contexts ${keyOf("alone")}`, hasher)).toThrow("not the name of a log of logs");
  expect(() => parseLogRule(`${key} ${hashedOrigin("a", "c", 1, hasher)}`, hasher)).toThrow("contexts KEY");
});

const random = new SeededRandom(35);
function below(bound: number): number {
  const byte = new Uint8Array(1);
  random.fill(byte);
  return (byte[0] ?? 0) % bound;
}

test("an origin that is changed in one place is refused, or is the only spelling of its parts", () => {
  for (let round = 0; round < 2000; round++) {
    const origin = hashedOrigin("a.example/b", `context ${round}`, 1 + below(12), hasher);
    expect(parseHashedOrigin(origin)?.ledgerName).toBe("a.example/b");
    const at = below(origin.length + 1);
    const changed = origin.slice(0, at) + "0aF@:/ \n1".charAt(below(10)) + origin.slice(at + below(2));
    const { ledgerName, hash, generation } = parseHashedOrigin(changed) ?? {};
    if (hash !== undefined)
      expect(`${ledgerName}:context:${hash}${generation === 1 ? "" : `@${generation}`}`).toBe(changed);
  }
});

test("a quorum can be met twice exactly if some split of the witnesses meets it on both sides", () => {
  const names = ["a", "b", "c", "d", "e", "f"];
  for (let round = 0; round < 200; round++) {
    const free = [...names];
    const groups: Policy["groups"][number][] = [];
    while (free.length > 1) {
      const members = free.splice(below(free.length - 1), 2 + below(3));
      groups.push({ name: `g${groups.length}`, threshold: 1 + below(members.length), members });
      free.push(`g${groups.length - 1}`);
    }
    const policy = { ...noWitnesses, groups, quorum: free[0] ?? "" };
    const meets = (split: number, side: number): boolean =>
      meetsQuorum(
        policy,
        names.filter((_, at) => ((split >> at) & 1) === side),
      );
    const splits = Array.from({ length: 2 ** names.length }, (_, split) => split);
    expect(canBeMetTwice(policy)).toBe(splits.some((split) => meets(split, 0) && meets(split, 1)));
  }
});
