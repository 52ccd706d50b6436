import { expect } from "bun:test";
import { verifyGrowth } from "../../../src/client/growth.ts";
import type { LedgerClient, LedgerEntry } from "../../../src/client/index.ts";
import type { LogChoice } from "../../../src/client/integrity-calls.ts";
import { loadPortableHasher, proveEntry, verifyEvidence } from "../../../src/client/verified.ts";
import { contextOrigin, parseNodeOrigin } from "../../../src/core/tlog/origin.ts";
import { formatVerifierKey, parseVerifierKey } from "../../../src/core/tlog/verifier-key.ts";
import type { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { expectedRoot } from "../../support/expected-tree.ts";
import { until } from "../../support/until.ts";
import { contentsOf, type History, placeOf } from "./history.ts";
import { sampleOf } from "./sample.ts";

const hasher = await loadPortableHasher();
const nodeLog = { nodeLog: true } as const;

export interface SavedCheckpoint {
  readonly log: LogChoice;
  readonly origin: string;
  readonly text: string;
}

/** Keeps keys and checkpoints. It accepts a new key or generation only after the operator has announced it. */
export class Auditor {
  /** Those that the ledger must still extend. */
  checkpoints: readonly SavedCheckpoint[] = [];
  readonly #random: SeededRandom;
  readonly #client: LedgerClient;
  /** The newest first, with the retired ones. */
  #publicKeys: readonly Uint8Array[] = [];
  #signingKeys = 0;
  #origin = "";
  #logName: string | undefined;
  #generation = 0;

  constructor(random: SeededRandom, client: LedgerClient) {
    this.#random = random;
    this.#client = client;
  }

  async acceptGeneration(): Promise<void> {
    const { origin } = await this.#client.integrity.checkpoint(nodeLog);
    const { logName, generation = 0 } = parseNodeOrigin(origin) ?? {};
    expect(logName, "the name of the log").toBe((this.#logName ??= logName));
    expect(generation, "the new generation").toBeGreaterThan(this.#generation);
    this.#generation = generation;
    this.#origin = origin;
  }

  async acceptKey(): Promise<void> {
    const newest = await until("the server names a new key", async () => {
      const { verifierKeys } = await this.#client.integrity.verifierKeys(nodeLog);
      return verifierKeys.length > this.#publicKeys.length && verifierKeys[0];
    });
    this.#publicKeys = [parseVerifierKey(newest, hasher).publicKey, ...this.#publicKeys];
    this.#signingKeys += 1;
  }

  async retireKeys(): Promise<void> {
    await until("only one key signs", async () => {
      const { checkpoint } = await this.#client.integrity.checkpoint(nodeLog);
      return checkpoint.match(/^— /gm)?.length === 1;
    });
    this.#signingKeys = 1;
  }

  /** Asks only for a sample of signatures, so that every life also has contexts that were never signed. */
  async check(history: History): Promise<void> {
    const { integrity } = this.#client;
    expect((await integrity.verifierKeys(nodeLog)).verifierKeys, "the verifier keys").toEqual(
      this.#keysOf(this.#origin),
    );
    await Promise.all(
      [...history].map(async ([contextId, entries]) => {
        const { root } = await integrity.treeHead({ contextId });
        expect(root.toHex(), `the root of ${contextId}`).toBe(rootOf(entries));
      }),
    );
    // All at once, because a call about the log of logs can wait a second for its next update.
    const earlier = [
      ...this.checkpoints.slice(-2),
      ...sampleOf(this.#random, this.checkpoints.slice(0, -2), 2),
    ];
    await Promise.all([
      ...earlier.map((saved) => this.#checkGrowth(saved)),
      ...sampleOf(this.#random, contentsOf(history), 1).map((entry) =>
        this.#prove(entry, history.get(entry.context) ?? []),
      ),
      this.#saveCheckpoint(nodeLog),
    ]);
  }

  async #prove(entry: LedgerEntry, ofContext: readonly LedgerEntry[]): Promise<void> {
    const origin = contextOrigin(this.#logName ?? "", entry.context, this.#generation);
    const { text } = await proveEntry(this.#client, entry);
    const { checkpoint, signers } = await verifyEvidence(text, {
      keys: this.#keysOf(origin),
      payload: entry.payload,
    });
    expect(
      {
        origin: checkpoint.origin,
        root: checkpoint.root.toHex(),
        signers: signers.map(({ publicKey }) => publicKey.toHex()),
      },
      `the evidence of ${placeOf(entry)}`,
    ).toEqual({
      origin,
      root: rootOf(ofContext),
      signers: this.#publicKeys.slice(0, this.#signingKeys).map((key) => key.toHex()),
    });
    await this.#saveCheckpoint({ contextId: entry.context });
  }

  async #saveCheckpoint(log: LogChoice): Promise<void> {
    const { checkpoint: text, origin } = await this.#client.integrity.checkpoint(log);
    this.checkpoints = [...this.checkpoints, { log, origin, text }];
  }

  async #checkGrowth({ log, origin, text }: SavedCheckpoint): Promise<void> {
    const { integrity } = this.#client;
    const now = await integrity.checkpoint(log);
    await verifyGrowth(text, now.checkpoint, {
      keys: [...this.#keysOf(origin), ...this.#keysOf(now.origin)],
      hasher,
      proof: async ({ from, to }) =>
        (
          await integrity.proveConsistency(log, {
            firstSize: BigInt(from),
            secondSize: BigInt(to),
            knownCheckpoint: text,
          })
        ).hashes,
    });
  }

  #keysOf(origin: string): string[] {
    return this.#publicKeys.map((key) => formatVerifierKey(origin, key, hasher));
  }
}

function rootOf(entries: readonly LedgerEntry[]): string {
  return expectedRoot(entries.map(({ contentHash }) => contentHash)).toHex();
}
