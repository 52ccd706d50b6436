import { expect, test } from "bun:test";
import { generateKeyPairSync } from "node:crypto";
import { LedgerError } from "../../../src/core/errors.ts";
import type { Notices } from "../../../src/core/log.ts";
import { type NodeKeySet, signingKey } from "../../../src/record/proofs/keys/ed25519.ts";
import { watchedKeys } from "../../../src/record/proofs/keys/node-signer.ts";

const set: NodeKeySet = { active: [signingKey(generateKeyPairSync("ed25519").privateKey)], retired: [] };
const unreadable = new LedgerError("FAILED_PRECONDITION", "node.key cannot be read", {
  reason: "NODE_KEY_UNREADABLE",
  remedy: "give this user the right to read it",
});

test("watchedKeys() tell of keys that cannot be read though nobody signs, until they can or the storage closes", async () => {
  const shown = new Map<string, string>();
  const notices: Notices = {
    raise: (name, { ok, detail }) => void shown.set(name, `${ok} ${detail}`),
    clear: (name) => void shown.delete(name),
  };
  let due: (() => void) | undefined;
  let read = (): NodeKeySet => set;
  let isOpen = true;
  const keys = watchedKeys({
    keys: { current: () => read() },
    store: { nodeId: () => (isOpen ? Promise.resolve(new Uint8Array(16)) : Promise.reject(new Error())) },
    clock: {
      after(_, callback) {
        due = callback;
        return () => {};
      },
    },
    notices,
  });
  const pass = async (): Promise<void> => {
    const callback = due;
    due = undefined;
    callback?.();
    await new Promise<void>((resolve) => setImmediate(resolve));
  };

  expect(keys.current()).toBe(set);
  read = () => {
    throw unreadable;
  };
  await pass();
  expect(shown.get("signing-key")).toBe(
    "true nothing can be signed: node.key cannot be read; give this user the right to read it",
  );
  expect(() => keys.current()).toThrow(unreadable);
  read = () => set;
  await pass();
  expect(shown.size).toBe(0);
  isOpen = false;
  await pass();
  expect(due).toBeUndefined();
});
