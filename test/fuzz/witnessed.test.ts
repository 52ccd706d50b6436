/** Policies, requests to a witness and evidence in two steps: read as they were written, or refused. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { verifyEvidence } from "../../src/client/evidence.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { rawPublicKey, signEd25519 } from "../../src/record/proofs/keys/ed25519.ts";
import { formatAddCheckpoint, parseAddCheckpoint } from "../../src/core/tlog/add-checkpoint.ts";
import { cosignedMessage } from "../../src/core/tlog/cosignature.ts";
import { formatEvidence } from "../../src/core/tlog/evidence.ts";
import { formatPolicy, meetsQuorum, parsePolicy } from "../../src/core/tlog/policy.ts";
import { headRecord } from "../../src/core/tlog/records.ts";
import { formatNote, parseNote } from "../../src/core/tlog/signed-note.ts";
import { formatTwoSteps } from "../../src/core/tlog/two-steps.ts";
import { formatVerifierKey, keyIdOf, keyTypes } from "../../src/core/tlog/verifier-key.ts";
import {
  pathOf,
  rootOf,
  sampleCheckpoint,
  sampleContextId,
  sampleKey,
  sampleRecord,
} from "../proofs/tlog/sample-log.ts";

const hasher = await loadHasher();
const witnessKey = (ordinal: number): string =>
  formatVerifierKey(`w${ordinal}`, rawPublicKey(sampleKey(ordinal)), hasher, keyTypes.witness);
const witnesses = [1, 2, 3, 4].map((ordinal) => `witness w${ordinal} ${witnessKey(ordinal)}\n`).join("");
const logKey = formatVerifierKey("node", rawPublicKey(sampleKey(9)), hasher);

test("a quorum counts groups of groups", async () => {
  const text = `\u{FEFF}  # two of ours, and theirs\r\n\n${witnesses}group ours\t2 w1 w2 w3 \ngroup both all ours w4\nquorum both`;
  const policy = parsePolicy(text, hasher);
  await fc.assert(
    fc.property(fc.subarray(["w1", "w2", "w3", "w4"]), (names) => {
      expect(meetsQuorum(policy, names)).toBe(names.includes("w4") && names.length >= 3);
    }),
  );
});

test.each([
  ["group g 2 w1 w1", "a member twice"],
  ["group g any w1\ngroup h any w1", "a member twice"],
  ["group g 0 w1", "from 1 to 1"],
  ["group g 3 w1 w2", "from 1 to 2"],
  ["group g any none", "no witness or group"],
  ["group g any g", "no witness or group"],
  ["group none any w1", "is taken"],
  [`witness again ${witnessKey(1)}`, "the same key"],
  [`witness w5 ${logKey}`, "not of type 4"],
  ["quorum none", "a quorum already"],
])("a policy with %j is refused", (lines, said) => {
  expect(() => parsePolicy(`${witnesses}${lines}\nquorum w1\n`, hasher)).toThrow(said);
});

test("any lines are refused by their number, or are a policy that is written so that it reads the same", async () => {
  const word = fc.constantFrom(
    "w1",
    "w2",
    "g",
    "h",
    "none",
    "any",
    "all",
    "1",
    "2",
    "#",
    "\0",
    logKey,
    witnessKey(5),
  );
  const line = fc.tuple(
    fc.constantFrom("group", "group", "log", "witness", "quorum", ""),
    fc.array(word, { maxLength: 4 }),
  );
  await fc.assert(
    fc.property(fc.array(line, { maxLength: 3 }), (lines) => {
      const text = `${witnesses}${lines.map((words) => `${words.flat().join(" ")}\n`).join("")}quorum w1\n`;
      let written: string;
      try {
        written = formatPolicy(parsePolicy(text, hasher), hasher);
      } catch (error) {
        return expect((error as LedgerError).message).toMatch(/^Policy line \d+: /);
      }
      expect(formatPolicy(parsePolicy(written, hasher), hasher)).toBe(written);
    }),
    { numRuns: 1000 },
  );
});

test("a request to a witness has one way of being written", async () => {
  const unit = fc.constantFrom("old ", "0", "7", "\n", "\n\n", `${"A".repeat(43)}=\n`, "=", " ", "é");
  await fc.assert(
    fc.property(fc.constantFrom("", "old 7\n"), fc.string({ unit }), (start, rest) => {
      const request = parseAddCheckpoint(start + rest);
      if (typeof request !== "string") expect(formatAddCheckpoint(request)).toBe(start + rest);
    }),
    { numRuns: 1000 },
  );
});

test("no byte of evidence in two steps can be changed, added or left out", async () => {
  const entries = [1, 2, 3].map((sequence) => sampleRecord(sequence));
  const head = headRecord({ contextId: sampleContextId, generation: 1, size: 3, root: rootOf(entries) });
  const heads = [headRecord({ contextId: "other", generation: 1, size: 1, root: rootOf([]) }), head];
  const { text, signatures } = parseNote(sampleCheckpoint(heads, [sampleKey(9)], "node"));
  const signature = Buffer.concat([
    Buffer.from("0000000000000007", "hex"),
    signEd25519(sampleKey(1), cosignedMessage(text, 7n)),
  ]);
  const keyId = keyIdOf("w1", rawPublicKey(sampleKey(1)), hasher, keyTypes.witness);
  const checkpoint = formatNote(text, [...signatures, { name: "w1", keyId, signature }]);
  const extra = formatTwoSteps({
    headRecord: head,
    entryRecord: sampleRecord(2),
    hashes: pathOf(entries, 1),
    stamp: undefined,
  });
  const fileOf = (record: Uint8Array): string =>
    formatEvidence({ record, index: 1, hashes: pathOf(heads, 1), checkpoint });
  const options = { policy: `log ${logKey}\n${witnesses}quorum w1\n`, hasher };
  const file = fileOf(extra);
  expect(await verifyEvidence(file, options)).toMatchObject({
    index: 1,
    head: { size: 3 },
    cosigners: [{ name: "w1", time: new Date(7000) }],
  });

  const changed = [
    ...Array.from(extra, (byte, at) => fileOf(extra.with(at, byte ^ 1))),
    ...Array.from(extra, (_, at) => fileOf(extra.subarray(0, at))),
    fileOf(Uint8Array.of(...extra, 0)),
    ...file
      .split("")
      .map((letter, at) => file.slice(0, at) + (letter === "A" ? "B" : "A") + file.slice(at + 1)),
  ];
  for (const one of changed)
    expect(await verifyEvidence(one, options).catch((error: unknown) => error)).toBeInstanceOf(LedgerError);
});

test("the key of a context does not count for a later generation of the log of logs", async () => {
  const entryRecord = sampleRecord(1, "c");
  const head = headRecord({ contextId: "c", generation: 1, size: 1, root: rootOf([entryRecord]) });
  const record = formatTwoSteps({ headRecord: head, entryRecord, hashes: [], stamp: undefined });
  const keys = [formatVerifierKey("node/c", rawPublicKey(sampleKey(9)), hasher)];
  const under = (origin: string) =>
    verifyEvidence(
      formatEvidence({
        record,
        index: 0,
        hashes: [],
        checkpoint: sampleCheckpoint([head], [sampleKey(9)], origin),
      }),
      { keys, hasher },
    );
  expect(await under("node")).toMatchObject({ index: 0 });
  await expect(under("node@2")).rejects.toThrow("the key is of node/c");
});
