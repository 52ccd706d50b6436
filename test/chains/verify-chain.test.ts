import { expect, setDefaultTimeout, test } from "bun:test";
import * as fc from "fast-check";
import { addGeneration } from "../../src/cli/accept-generation.ts";
import { runPaths } from "../../src/client/run-paths.ts";
import { verifyChain, verifyEvidence } from "../../src/client/verified.ts";
import { referenceText } from "../../src/core/causes.ts";
import { defined } from "../../src/core/defined.ts";
import { LedgerError } from "../../src/core/errors.ts";
import { limits } from "../../src/core/limits.ts";
import { decodeUtf8, encodeUtf8 } from "../../src/core/utf8.ts";
import { type ChainFile, formatChain, parseChain } from "../../src/core/tlog/chain-file.ts";
import { openChain } from "../../src/core/tlog/open-chain.ts";
import { referenceHasher as hasher } from "../hash/reference-hasher.ts";
import { patienceMs } from "../support/until.ts";
import { chainCases, type ChainOptions, chainVectors, type Verdict, wholeText } from "./chain-cases.ts";
import { nodeKeys, pathIn, policy, type SignedEntry, SignedLedger } from "./signed-ledger.ts";

setDefaultTimeout(patienceMs);

async function verdictOf(text: string, options: ChainOptions): Promise<Verdict> {
  try {
    const { entries, erased, unproven } = await verifyChain(text, {
      hasher,
      ...defined({
        keys: options.keys,
        policy: options.policy,
        acceptGeneration: options.accept_generation,
        requireCosignedContext: options.require_cosigned_context,
        acceptIncomplete: options.accept_incomplete,
        payload: options.payload === undefined ? undefined : encodeUtf8(options.payload),
      }),
    });
    return {
      entries: entries.map((entry) => `${referenceText(entry)} ${decodeUtf8(entry.payload)}`),
      erased: erased.map(
        (cause) => `${referenceText(cause)} ${cause.recordSequence} ${cause.by} ${cause.reason}`,
      ),
      unproven: unproven.map((cause) => `${referenceText(cause)} ${cause.claim}`),
    };
  } catch (error) {
    if (!(error instanceof LedgerError)) throw error;
    const { reason, field } = error.facts;
    return { refused: reason === "EVIDENCE_MISMATCH" ? `${reason} ${field}` : reason };
  }
}

test.each(chainCases)("$name", async ({ text, options, verdict }) => {
  expect(await verdictOf(text, options)).toEqual(verdict);
});

test("the shared vectors are these cases", async () => {
  expect(await Bun.file("test/vectors/chains.json").json()).toEqual(chainVectors);
});

test("the failure of a context names the context, and the remedy once", async () => {
  await expect(verifyChain(wholeText, { policy, hasher, acceptGeneration: { plans: 2 } })).rejects.toThrow(
    /^context "plans": [^;]*superseded history; accept a generation [^;]*; in a chain[^;]*$/,
  );
});

test("--accept-generation gives a context at most one generation", () => {
  expect(addGeneration("5", undefined)).toBe(5);
  expect(addGeneration("a@b@2", addGeneration("7@3", undefined))).toEqual({ "7": 3, "a@b": 2 });
  for (const [text, earlier] of [
    ["5", 4],
    ["a@5", 4],
    ["5", { a: 4 }],
    ["a@5", { a: 4 }],
  ] as const)
    expect(() => addGeneration(text, earlier)).toThrow("one accepted generation");
  for (const text of ["", "0", "a", "a@", "@2"])
    expect(() => addGeneration(text, undefined)).toThrow("N or CTX@N");
});

test("the verifier of single entries refuses a chain, and accepts its pieces", async () => {
  const options = { keys: nodeKeys, hasher };
  await expect(verifyEvidence(wholeText, options)).rejects.toThrow("does not begin with the line c2sp.org");
  const [piece = ""] = parseChain(wholeText).evidence;
  expect((await verifyEvidence(piece, options)).subject.record.contextId).toBe("payments");
});

test("any changed, added or removed byte is refused", async () => {
  const character = fc.constantFrom("", " ", "\n", "-", "@", "%", "=", "0", "1", "a", "A", "/", "é");
  const change = fc.tuple(fc.noBias(fc.nat(wholeText.length - 1)), fc.nat(1), character);
  await fc.assert(
    fc.property(change, async ([at, removed, added]) => {
      const changed = wholeText.slice(0, at) + added + wholeText.slice(at + removed);
      fc.pre(changed !== wholeText);
      expect(await verdictOf(changed, { policy, accept_incomplete: true })).toHaveProperty("refused");
    }),
    { numRuns: 500 },
  );
});

test("any removed or repeated line is refused", async () => {
  const lines = wholeText.split("\n");
  for (const [at, line] of lines.entries())
    for (const changed of [lines.toSpliced(at, 1), lines.toSpliced(at, 0, line)])
      expect(await verdictOf(changed.join("\n"), { policy, accept_incomplete: true })).toHaveProperty(
        "refused",
      );
});

test("the parser reads what was written", async () => {
  const unit = fc.constantFrom("a", "1", "@", "%", " ", "\n", "-", "/", "é", "😀");
  const hash = fc.uint8Array({ minLength: 32, maxLength: 32 });
  const place = {
    contextId: fc.string({ unit, minLength: 1 }),
    sequence: fc.maxSafeNat().map((n) => n || 1),
  };
  const hashes = fc.array(hash, { maxLength: 3 });
  const file = fc.record<ChainFile>({
    subject: fc.record(place),
    evidence: fc.array(fc.string({ unit })),
    entries: fc.array(fc.record({ record: fc.uint8Array(), payload: fc.uint8Array(), hashes })),
    erased: fc.array(fc.record({ ...place, contentHash: hash, recordSequence: fc.maxSafeNat(), hashes })),
    unproven: fc.array(
      fc.record({ ...place, contentHash: hash, claim: fc.constantFrom("missing", "beyond-bound") }),
    ),
  });
  await fc.assert(
    fc.property(file, (written) => expect(parseChain(formatChain(written))).toEqual(written)),
    { numRuns: 50 },
  );
});

test("writer and parser enforce the limits", async () => {
  const file = parseChain(wholeText);
  const evidence = Array.from({ length: limits.chainLinesMax }, () => "");
  expect(() => formatChain({ ...file, evidence })).toThrow("more than 100000 lines");
  const subject = { contextId: "c".repeat(limits.chainBytesMax), sequence: 1 };
  expect(() => formatChain({ ...file, subject })).toThrow(`more than ${limits.chainBytesMax} bytes`);
  for (const text of [
    subject.contextId + wholeText,
    wholeText + "\n".repeat(limits.chainLinesMax),
    wholeText + "evidence -\n".repeat(limits.walkEntriesMax),
    wholeText + "entry - - -\n".repeat(2 * limits.walkEntriesMax),
  ])
    expect(await verdictOf(text, { policy })).toEqual({ refused: "CHAIN_TOO_LARGE" });
});

test("a chain has at most 10,000 entries", () => {
  const ledger = new SignedLedger();
  // Each context has one leaf, which is its root, so that no path is needed.
  let causes: SignedEntry[] = [];
  const entries = Array.from(
    { length: limits.walkEntriesMax + 1 },
    (_, n) => (causes = [ledger.add(`c${n}`, "", causes)])[0] as SignedEntry,
  );
  const open = (count: number): unknown => {
    const members = entries.slice(0, count);
    const lines = members.map((entry) => ({ ...entry, hashes: [] }));
    const file = {
      subject: { contextId: `c${count - 1}`, sequence: 1 },
      evidence: [],
      entries: lines,
      erased: [],
      unproven: [],
    };
    const trees = members.map((entry) => ({ ...entry, size: 1, root: entry.contentHash }));
    return openChain(file, trees, hasher).entries.length;
  };
  expect(() => open(limits.walkEntriesMax + 1)).toThrow("more than 10000 entries");
  expect(open(3)).toBe(3);
});

test("the paths of a run follow from those of its ends", async () => {
  const all = Array.from({ length: 40 }, (_, n) => hasher.sha256(Uint8Array.of(n)));
  const bounds = fc.array(fc.integer({ min: 1, max: all.length }), { minLength: 3, maxLength: 3 });
  await fc.assert(
    fc.property(bounds, async ([first = 1, length = 1, beyond = 1]) => {
      const tree = all.slice(0, first - 1 + beyond);
      const run = { first, leaves: all.slice(first - 1, first - 1 + length) };
      const pathOf = await runPaths(run, tree.length, hasher, async (sequence) => pathIn(tree, sequence - 1));
      for (let sequence = first; sequence < first + length && sequence <= tree.length; sequence += 1)
        expect(pathOf(sequence)).toEqual(pathIn(tree, sequence - 1));
    }),
    { numRuns: 60 },
  );
});
