import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { generateKeyPairSync } from "node:crypto";
import { formatManifest, parseManifest } from "../../src/record/backup/manifest.ts";
import { sealText } from "../../src/record/backup/seal.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { createCheckpointSigner, signingKey } from "../../src/record/proofs/keys/ed25519.ts";
import { checkpointBody } from "../../src/core/tlog/checkpoint.ts";
import { sha256Hex } from "../../src/system/sha256.ts";

const hasher = await loadHasher();
const origin = "example.org/a";
const keys = { active: [signingKey(generateKeyPairSync("ed25519").privateKey)], retired: [] };
const signer = createCheckpointSigner({ logName: origin, keys: { current: () => keys }, hasher });
const source = {
  nodeId: "0".repeat(32),
  checkpoint: await signer.sign(origin, checkpointBody({ origin, size: 0, root: new Uint8Array(32) })),
  verifierKeys: await signer.verifierKeys(origin),
};
const naming = (name: string): string => JSON.stringify({ source, pieces: [{ name }] });
const sealOf = (text: string): Promise<string> => signer.sign(origin, sealText(sha256Hex(text)));
const json = naming("000001-01234567-1.piece");
const seal = await sealOf(json);

test("every changed byte of a manifest, and every cut, is refused", () => {
  const bytes = formatManifest(json, seal);
  expect(parseManifest(bytes, hasher).checkpoint.origin).toBe(origin);
  for (const [at, byte] of bytes.entries())
    for (const wrong of [bytes.with(at, byte ^ 0x20), bytes.with(at, byte ^ 1), bytes.subarray(0, at)])
      expect(() => parseManifest(wrong, hasher)).toThrow();
});

test("right hashes do not make up for the signature", () => {
  const other = naming("000001-01234567-2.piece");
  expect(() => parseManifest(formatManifest(other, seal), hasher)).toThrow("after it was signed");
  const adapted = seal.replace(sha256Hex(json), sha256Hex(other));
  expect(() => parseManifest(formatManifest(other, adapted), hasher)).toThrow("does not verify");
});

test("signed nonsense is refused, and so are names outside the place", async () => {
  const outside = fc.string().map((start) => naming(`${start}../000001-01234567-1.piece`));
  await fc.assert(
    fc.property(fc.oneof(fc.json(), outside), async (text) => {
      const bytes = formatManifest(text, await sealOf(text));
      expect(() => parseManifest(bytes, hasher)).toThrow();
    }),
  );
});
