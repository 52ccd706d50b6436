/** An operator with all keys and a real witness tries to have two auditors accept two histories of one context. */

import { afterAll, beforeAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { createHash } from "node:crypto";
import { cp } from "node:fs/promises";
import { verifyEvidence } from "../../src/client/evidence.ts";
import { readFailure } from "../../src/client/failure.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import { rawPublicKey } from "../../src/record/proofs/keys/ed25519.ts";
import { formatAddCheckpoint } from "../../src/core/tlog/add-checkpoint.ts";
import { checkpointBody } from "../../src/core/tlog/checkpoint.ts";
import { formatEvidence } from "../../src/core/tlog/evidence.ts";
import { hashedOrigin } from "../../src/core/tlog/hashed-origin.ts";
import { formatVerifierKey } from "../../src/core/tlog/verifier-key.ts";
import { buildChecker, type Check, cli, forged, hasGo, type Said } from "../cli/export/folders.ts";
import { referenceHasher as hasher } from "../hash/reference-hasher.ts";
import { growthOf, pathOf, rootOf, sampleKey, sampleRecord, signNote } from "../proofs/tlog/sample-log.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";
import { witnessLine } from "../support/witnessed-ledger.ts";

setDefaultTimeout(120_000);

const stack = new AsyncDisposableStack();
const { path: folder } = stack.use(temporaryDirectory());
afterAll(() => stack.disposeAsync());

/** The names and keys of the operator who signs by hand. The witness accepts all of them. */
const signers = {
  first: ["hand.example/n1", sampleKey(1)],
  rotated: ["hand.example/n1", sampleKey(2)],
  otherNode: ["hand.example/n2", sampleKey(3)],
  restored: ["hand.example/n1@5000", sampleKey(1)],
  otherLedger: ["hand.example/b/n1", sampleKey(1)],
} as const;
type Signer = keyof typeof signers;
const keyOf = (signer: Signer): string =>
  formatVerifierKey(signers[signer][0], rawPublicKey(signers[signer][1]), hasher);
const keygen = async (data: string, nodeName: string, ...flags: string[]): Promise<string> =>
  (await runExecutable(["keygen", "--data", `${folder}/${data}`, "--node-name", nodeName, ...flags])).stdout;

const logs = `${folder}/logs`;
const allow = async (keys: string): Promise<void> =>
  void (await Bun.write(logs, (await Bun.file(logs).text()) + keys.replaceAll(/^.+$/gm, "$&\ncontexts $&")));
let witness: ServerProcess;
let quorum: string;
let nodeKeys: string;
beforeAll(async () => {
  nodeKeys = (await Promise.all([keygen("a", "a"), keygen("b", "b")])).join("");
  await Bun.write(logs, (Object.keys(signers) as Signer[]).map((one) => `contexts ${keyOf(one)}\n`).join(""));
  await allow(nodeKeys);
  witness = stack.use(await startServerProcess({ flags: ["--witness-logs", logs] }));
  quorum = `${await witnessLine("outsider", witness.url)}quorum outsider\n`;
});

describe("an operator who signs by hand", () => {
  interface Attempt {
    readonly signer: Signer;
    readonly ledgerName?: string;
    readonly generation?: number;
  }

  /** Returns evidence of entry 2, with a cosignature if any old size gets one. */
  async function evidenceOf(
    contextId: string,
    records: readonly Uint8Array[],
    attempt: Attempt,
  ): Promise<string> {
    const { signer, ledgerName = "hand.example", generation = 1 } = attempt;
    const origin = hashedOrigin(ledgerName, contextId, generation, hasher);
    const [name, key] = signers[signer];
    let note = signNote(checkpointBody({ origin, size: records.length, root: rootOf(records) }), name, [key]);
    for (let oldSize = 0; oldSize <= records.length; oldSize++) {
      const body = formatAddCheckpoint({
        oldSize,
        hashes: oldSize === 0 ? [] : growthOf(records, oldSize),
        note,
      });
      const answer = await fetch(`${witness.url}/add-checkpoint`, { method: "POST", body });
      if (!answer.ok) continue;
      note += await answer.text();
      break;
    }
    const record = records[1] ?? new Uint8Array();
    return formatEvidence({ record, index: 1, hashes: pathOf(records, 1), checkpoint: note });
  }

  function verdictOn(evidence: string, ...further: Signer[]): Promise<string> {
    const trusted: Signer[] = ["first", "rotated", "otherNode", "restored", ...further];
    const policy = trusted.map((one) => `log ${keyOf(one)}\n`).join("") + quorum;
    return verifyEvidence(evidence, { policy, hasher, requireCosignedContext: true }).then(
      () => "accepted",
      (error: unknown) => readFailure(error).reason,
    );
  }

  const historyOf = (contextId: string, size: number): Uint8Array[] =>
    Array.from({ length: size }, (_, at) => sampleRecord(at + 1, contextId));
  const rewritten = (contextId: string, size: number): Uint8Array[] =>
    historyOf(contextId, size).with(0, sampleRecord(99, contextId));

  test.each<[string, number, Attempt, string]>([
    ["a fork of the same size", 3, { signer: "first" }, "QUORUM_NOT_MET"],
    ["a longer fork", 5, { signer: "first" }, "QUORUM_NOT_MET"],
    ["a shorter fork", 2, { signer: "first" }, "QUORUM_NOT_MET"],
    ["a second key", 5, { signer: "rotated" }, "QUORUM_NOT_MET"],
    ["a second node", 5, { signer: "otherNode" }, "QUORUM_NOT_MET"],
    ["a restore under the first origin", 5, { signer: "restored" }, "QUORUM_NOT_MET"],
    [
      "a restore under a later origin",
      5,
      { signer: "restored", generation: 5000 },
      "GENERATION_NOT_ACCEPTED",
    ],
    ["a new generation", 5, { signer: "first", generation: 2 }, "GENERATION_NOT_ACCEPTED"],
    [
      "a ledger name that is not the key's",
      5,
      { signer: "first", ledgerName: "hand.example/b" },
      "QUORUM_NOT_MET",
    ],
    ["a second ledger name", 5, { signer: "otherLedger", ledgerName: "hand.example/b" }, "EVIDENCE_MISMATCH"],
  ])("gets no second history accepted by %s", async (contextId, size, attempt, refusal) => {
    expect(await verdictOn(await evidenceOf(contextId, historyOf(contextId, 3), { signer: "first" }))).toBe(
      "accepted",
    );
    const second = await evidenceOf(contextId, rewritten(contextId, size), attempt);
    expect(await verdictOn(second)).toBe(refusal);
    expect(await verdictOn(second, "otherLedger")).not.toBe("accepted");
    expect(
      await verdictOn(await evidenceOf(contextId, historyOf(contextId, 4), { signer: "otherNode" })),
    ).toBe("accepted");
  });

  test("gets no second history from a witness that had the origin as a log before its upgrade", async () => {
    const origin = hashedOrigin("hand.example", "upgraded", 1, hasher);
    const [name, key] = signers.first;
    await Bun.write(
      `${witness.data}/witness/log-${createHash("sha256").update(origin).digest("hex")}`,
      signNote(checkpointBody({ origin, size: 3, root: rootOf(historyOf("upgraded", 3)) }), name, [key]),
    );
    const verdictFor = async (records: readonly Uint8Array[]): Promise<string> =>
      await verdictOn(await evidenceOf("upgraded", records, { signer: "first" }));
    expect(await verdictFor(rewritten("upgraded", 5))).toBe("QUORUM_NOT_MET");
    expect(await verdictFor(historyOf("upgraded", 4))).toBe("accepted");
  });

  test("gets no superseded history accepted beside an accepted generation, with either key", async () => {
    const policy = `log ${keyOf("first")}\nlog ${keyOf("restored")}\n${quorum}`;
    const options = { policy, hasher, requireCosignedContext: true, acceptGeneration: 5000 };
    for (const signer of ["first", "restored"] as const) {
      const superseded = await evidenceOf("both", historyOf("both", 3), { signer });
      await expect(verifyEvidence(superseded, options)).rejects.toThrow("may be a superseded history");
    }
    const again = await evidenceOf("both", rewritten("both", 3), { signer: "restored", generation: 5000 });
    expect((await verifyEvidence(again, options)).checkpoint.origin).toEndWith("@5000");
  });

  test("gets one of many histories cosigned that race, and outsiders cannot test the id", async () => {
    const histories = [1, 2, 3, 4, 5, 6].map((at) =>
      historyOf("race", 3).with(0, sampleRecord(90 + at, "race")),
    );
    const verdicts = await Promise.all(
      histories.map(
        async (records) => await verdictOn(await evidenceOf("race", records, { signer: "first" })),
      ),
    );
    expect(verdicts.filter((verdict) => verdict === "accepted")).toHaveLength(1);
    const originHash = createHash("sha256")
      .update(hashedOrigin("hand.example", "race", 1, hasher))
      .digest("hex");
    expect((await fetch(`${witness.url}/witness/${originHash}/checkpoint`)).status).toBe(404);
  });
});

describe.skipIf(!hasGo)("an operator who runs servers", () => {
  const policy = `${folder}/policy`;
  const required = ["--policy", policy, "--require-cosigned-context"];
  const said = (code: number, part: string): Said => ({
    code,
    text: expect.stringContaining(part) as string,
  });
  const serve = (data: string, nodeName: string): Promise<ServerProcess> =>
    startServerProcess({
      data: `${folder}/${data}`,
      flags: ["--node-name", nodeName, "--witness-policy", policy, "--witness-interval-ms", "200"],
    });
  const append = (server: ServerProcess, contextId: string, payload: string): Promise<unknown> =>
    createLedgerClient({ url: server.url }).append(contextId, "facts", payload);
  async function exported(server: ServerProcess, contextId: string, ...flags: string[]): Promise<string> {
    const directory = `${folder}/${crypto.randomUUID()}`;
    await until(
      "it is exported",
      async () => (await cli(server.url, "export", contextId, directory, ...flags)).code === 0,
    );
    return directory;
  }

  let check: Check;
  let first: string;
  beforeAll(async () => {
    await Bun.write(policy, nodeKeys.replaceAll(/^.+$/gm, "log $&") + quorum);
    check = await buildChecker();
    {
      await using early = await serve("a", "a");
      for (const contextId of ["orders", "kept"]) await append(early, contextId, "opened");
      await exported(early, "kept", "--cosign-context");
    }
    await cp(`${folder}/a`, `${folder}/backup`, { recursive: true });
    await using server = await serve("a", "a");
    await append(server, "orders", "paid");
    first = await exported(server, "orders", "--cosign-context", "--with-node-log");
  });

  test("has the first history accepted, and no part of it changed", async () => {
    expect(await check(first, ...required)).toEqual(said(0, "no other history of the context was cosigned"));
    const changed = (edit: (note: string) => string): Promise<Said> =>
      check(forged(first, { "context.checkpoint": edit }), ...required);
    expect(await changed((note) => note.replace(/— .*:witness .*\n/, ""))).toEqual(
      said(1, "do not meet the quorum"),
    );
    expect(await changed((note) => note.replace("\n2\n", "\n1\n"))).toEqual(
      said(1, "signature of the log is wrong"),
    );
    const ofLog = await Bun.file(`${first}/checkpoint`).text();
    expect(await changed(() => ofLog)).toEqual(said(1, "of another context"));
    const policyText = await Bun.file(policy).text();
    for (const [text, fault] of [
      [policyText.replace("quorum outsider", "quorum none"), "for two histories at once"],
      [`log ${keyOf("first")}\n${policyText}`, "each could have its own history"],
    ] as const) {
      await Bun.write(`${policy}-weak`, text);
      expect(await check(first, ...required.with(1, `${policy}-weak`))).toEqual(said(1, fault));
    }
  });

  test("has no id accepted that is not UTF-8: several would be printed alike, each with its own origin", async () => {
    const withInvalidId = (proof: string): string =>
      proof.replace(/(?<=^extra ).+/m, (extra) =>
        btoa(atob(extra).replaceAll("orders", `order${String.fromCharCode(0xff)}`)),
      );
    expect(await check(forged(first, { "proof.tlog-proof": withInvalidId }), ...required)).toEqual(
      said(1, "is not UTF-8"),
    );
  });

  test("has a fork on a second node accepted only by an auditor who does not require a cosigned context", async () => {
    await using second = await serve("b", "b");
    for (const payload of ["opened", "not paid"]) await append(second, "orders", payload);
    const fork = await exported(second, "orders", "--with-node-log");
    expect(await check(fork, "--policy", policy)).toEqual(said(0, "OK"));
    expect(await check(fork, ...required)).toEqual(said(1, "have not cosigned the context itself"));
    expect(await cli(second.url, "verify", `${fork}/proof.tlog-proof`, ...required)).toEqual(
      said(1, "--cosign-context"),
    );
    expect(await cli(second.url, "prove", "orders", "--cosign-context")).toEqual(
      said(1, "outsider has cosigned another history"),
    );
    await cp(`${first}/context.checkpoint`, `${fork}/context.checkpoint`);
    expect(await check(forged(fork, {}), ...required)).toEqual(said(1, "not those of context.checkpoint"));
  });

  test("has a new generation accepted only with the flag, and a context that lost nothing without it", async () => {
    const key = await keygen("backup", "a", "--restored");
    const generation = /@(\d+)\+/.exec(key)?.[1] ?? "";
    await allow(key);
    await Bun.write(policy, `log ${key}${await Bun.file(policy).text()}`);
    await using restored = await serve("backup", "a");
    const kept = await exported(restored, "kept", "--cosign-context");
    expect(await check(kept, ...required)).toEqual(said(0, `generation ${generation}`));

    const accept = ["--accept-generation", generation];
    const superseded = said(1, "may be a superseded history");
    for (const earlier of [first, kept])
      expect(await check(earlier, ...required, ...accept)).toEqual(superseded);
    const plain = await exported(restored, "orders");
    const hint = said(0, "--require-cosigned-context");
    expect(await check(plain, "--policy", policy)).toEqual(hint);
    expect(await cli(restored.url, "verify", `${plain}/proof.tlog-proof`, "--policy", policy)).toEqual(hint);
    expect(await check(plain, "--policy", policy, "--accept-generation", `${generation}0`)).toEqual(
      superseded,
    );
    const file = `${folder}/orders.tlog-proof`;
    expect((await cli(restored.url, "prove", "orders", "--cosign-context", "-o", file)).code).toBe(0);
    expect(await cli(restored.url, "verify", file, ...required)).toEqual(said(1, accept.join(" ")));
    expect(await cli(restored.url, "verify", file, ...required, ...accept)).toEqual(
      said(0, "it began again"),
    );
    await append(restored, "orders", "not paid");
    const rewritten = await exported(restored, "orders", "--cosign-context", "--with-node-log");
    expect(await check(rewritten, ...required)).toEqual(said(1, accept.join(" ")));
    expect(await check(rewritten, ...required, ...accept)).toEqual(said(0, "You have accepted that"));
  });
});
