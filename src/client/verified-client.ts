/**
 * A client that believes nothing it can check: entries are hashed here, every root is computed here, and what the
 * server signs must have all of what it has shown.
 *
 *     const ledger = createVerifiedClient(createLedgerClient({ url }), { keys, hasher: await loadPortableHasher() });
 *     for await (const item of ledger.watch("demo", { signal })) { ... }
 *
 * @module
 */

import type { CauseMessage } from "./causes.ts";
import { CheckpointFollower, type CheckpointStore, memoryCheckpoints } from "./checkpoint-follower.ts";
import { argument, type CallTable, checkedCalls } from "./checked-calls.ts";
import type { LedgerEntry } from "./entry.ts";
import type { AppendOptions, LedgerClient } from "./ledger-client.ts";
import type { CallOptions } from "./call.ts";
import { type EntryMessage, entryMessage, type NewEntry } from "./new-entry.ts";
import { ProvenErasures } from "./proven-erasures.ts";
import { newEntry } from "./option-rules.ts";
import {
  amount,
  checkOptions,
  object,
  type OptionRules,
  signal as abortSignal,
  text,
  textList,
  whole,
} from "./options.ts";
import { VerificationError } from "./verification-error.ts";
import { provenTree, receivedFrontier, verifiedHash, VerifiedHistory } from "./verified-history.ts";
import type { WatchItem, WatchOptions, WatchVerifier } from "./watch.ts";
import { causesText, parseCauses } from "../core/causes.ts";
import { defined } from "../core/defined.ts";
import { causesMetadataName, clientMetadata } from "../core/entry.ts";
import { type Frontier, hashBytes, type Hasher } from "../core/hasher.ts";
import { sameBytes } from "../core/same-bytes.ts";
import type { Entry, WatchEvent } from "../gen/converge/context/v1/context_pb.ts";
import { emptyFrontier } from "../core/merkle/frontier.ts";

export interface VerifiedClientOptions {
  /**
   * The keys that are trusted, as `converge-ledger key CTX` prints them: checkpoints of a context count only if one
   * of them signed. Keys of other contexts do no harm.
   */
  readonly keys: readonly string[];
  readonly hasher: Hasher;
  /** Where checkpoints are remembered; in memory unless given. */
  readonly checkpoints?: CheckpointStore;
  /** How many entries of a watch or read may come before the next signed checkpoint is fetched; 1,000 unless given. */
  readonly checkpointEvery?: number;
}

export interface VerifiedRange extends CallOptions {
  /** Where an earlier read or watch ended; the beginning unless given. */
  readonly after?: Frontier;
}

export interface VerifiedWatchOptions
  extends Omit<WatchOptions, "after" | "resumeToken" | "verifier">, VerifiedRange {}

/** Every method throws {@link VerificationError} for what cannot be true, and ConnectError for calls that fail. */
export interface VerifiedClient {
  /** Adds one entry, and verifies that what the server proves is what was sent, with its causes. */
  append(
    contextId: string,
    entry: NewEntry,
    options?: Pick<AppendOptions, "signal" | "causes">,
  ): Promise<LedgerEntry>;
  /**
   * Reads entries in order, and returns where it ended once a signed checkpoint has confirmed them all. Entries come
   * before that: each is what its hash says, and whether that is what was signed shows at the latest at the end.
   */
  read(contextId: string, range?: VerifiedRange): AsyncGenerator<LedgerEntry, Frontier>;
  /**
   * Follows a context. An entry that was changed, left out, repeated or put elsewhere is never delivered; other
   * entries than the signed ones show at the next checkpoint: when the watch has caught up, and every
   * `checkpointEvery` entries.
   */
  watch(contextId: string, options?: VerifiedWatchOptions): AsyncGenerator<WatchItem, never>;
}

/** The checks of one read or watch. */
interface Checks {
  readonly history: VerifiedHistory;
  readonly erasures: ProvenErasures;
  /** Holds the history against a new signed checkpoint. */
  readonly confirm: () => Promise<unknown>;
}

const checkpointEveryDefault = 1000;

const verifiedRules: OptionRules<VerifiedClientOptions> = {
  keys: textList,
  hasher: object,
  checkpoints: object,
  checkpointEvery: whole,
};

const rangeRules: OptionRules<VerifiedRange> = { signal: abortSignal, after: object };
const callTable: CallTable<VerifiedClient> = {
  append: [null, argument("the entry", newEntry), { signal: abortSignal, causes: true }],
  read: { iterates: [null, rangeRules] },
  watch: { iterates: [null, { ...rangeRules, key: text, heartbeatMs: amount }] },
};

/** Returns a client that verifies what `client` brings. */
export function createVerifiedClient(client: LedgerClient, options: VerifiedClientOptions): VerifiedClient {
  checkOptions("createVerifiedClient", options, verifiedRules);
  const { keys, hasher, checkpointEvery = checkpointEveryDefault } = options;
  const store = options.checkpoints ?? memoryCheckpoints();
  const checksOf = (contextId: string, after: Frontier, signal: AbortSignal | undefined): Checks => {
    const history = new VerifiedHistory(contextId, hasher, after);
    const follower = new CheckpointFollower({ contextId, keys, integrity: client.integrity, store, hasher });
    const erasures = new ProvenErasures({ client, contextId, follower, hasher, signal });
    const confirm = () => follower.confirm({ size: history.frontier.size, root: history.root }, signal);
    return { history, erasures, confirm };
  };

  const calls: VerifiedClient = {
    async append(contextId, entry, { signal, causes } = {}) {
      const how = { proof: true, salt: true, ...defined({ signal }) };
      const sent = entryMessage(entry, causes);
      const { entry: added, proof } = await client.append(contextId, sent, how);
      if (added === undefined) throw new VerificationError("proof-invalid", "the answer has no entry");
      if (added.erased !== undefined) {
        const what = `the server says that this is a retry of entry ${added.sequence}, which was erased; nothing was appended`;
        throw new VerificationError("entry-erased", what, added.sequence);
      }
      checkSent(added, sent);
      const isOfEntry = proof?.leafIndex === added.sequence - 1n && proof.treeSize === added.sequence;
      provenTree(added, verifiedHash(contextId, added, hasher), isOfEntry ? proof : undefined, hasher);
      return added;
    },

    async *read(contextId, { after = emptyFrontier, signal } = {}) {
      const { history, erasures, confirm } = checksOf(contextId, after, signal);
      const range = { after: BigInt(after.size), ...defined({ signal }) };
      let unconfirmed = 0;
      for await (const entry of client.get(contextId, range)) {
        if (entry.erased !== undefined) await erasures.check(entry);
        history.add(entry, undefined, true);
        yield entry;
        unconfirmed += 1;
        if (unconfirmed < checkpointEvery) continue;
        await confirm();
        unconfirmed = 0;
      }
      if (unconfirmed > 0 || after.size > 0) await confirm();
      return history.frontier;
    },

    watch(contextId, { after = emptyFrontier, ...rest } = {}) {
      const verifier = watchVerifier(checksOf(contextId, after, rest.signal), checkpointEvery);
      return client.watch(contextId, { ...rest, after: BigInt(after.size), verifier });
    },
  };
  return checkedCalls(calls, callTable, "the verified client's ");
}

/** Verifies the events of one watch over all of its connections. */
function watchVerifier({ history, erasures, confirm }: Checks, checkpointEvery: number): WatchVerifier {
  let hasFrontier = false;
  let unconfirmed = 0;
  return {
    connecting: () => {
      hasFrontier = false;
    },
    async event(event) {
      const { frontier } = history;
      if (event.entry?.erased !== undefined) await erasures.check(event.entry);
      take(event);
      const isDue = unconfirmed >= checkpointEvery || event.control.case === "caughtUp";
      if (!isDue || history.frontier.size === 0) return;
      try {
        await confirm();
      } catch (error) {
        // If the server could not be asked, the event comes once more, on the next connection.
        history.rewind(frontier);
        throw error;
      }
      unconfirmed = 0;
    },
  };

  function take({ entry, root, control }: WatchEvent): void {
    if (control.case === "frontier") {
      history.match(receivedFrontier(control.value));
      hasFrontier = true;
      return;
    }
    if (control.case === "reset" || control.case === "gap") {
      const what =
        "the server says that the entries before the cursor are no longer those that were verified";
      throw new VerificationError("history-replaced", what);
    }
    if (!hasFrontier && (entry !== undefined || control.case === "skipped"))
      throw new VerificationError("proof-invalid", "entries came before the frontier that they follow");
    if (entry !== undefined) {
      if (root.length === 0) {
        const what = `entry ${entry.sequence} came without its root`;
        throw new VerificationError("proof-invalid", what, entry.sequence);
      }
      history.add(entry, root, true);
      unconfirmed += 1;
    } else if (control.case === "skipped") {
      const { contentHashes, through, root: reached } = control.value;
      history.skip(contentHashes, through, reached);
      unconfirmed += contentHashes.length / hashBytes;
    }
  }
}

function checkSent(
  added: Entry,
  { key = "", payload = new Uint8Array(0), metadata = {}, causes = [] }: EntryMessage,
): void {
  const names = clientMetadata(Object.entries(metadata)).map(([name]) => name);
  const isSame =
    added.key === key &&
    sameBytes(added.payload, payload) &&
    names.length === clientMetadata(Object.entries(added.metadata)).length &&
    names.every((name) => added.metadata[name] === metadata[name]) &&
    hasCauses(added, causes);
  if (isSame) return;
  throw new VerificationError(
    "entry-changed",
    "the entry that was added is not the one that was sent",
    added.sequence,
  );
}

/** Tells if the entry has these causes and no others. For a cause that was sent without a hash, any hash counts. */
function hasCauses(added: Entry, sent: readonly CauseMessage[]): boolean {
  const text = added.metadata[causesMetadataName] ?? "";
  const stored = parseCauses(text);
  return (
    text === causesText(stored) &&
    stored.length === sent.length &&
    sent.every(({ contextId, sequence, contentHash }) =>
      stored.some(
        (cause) =>
          cause.contextId === contextId &&
          cause.sequence === Number(sequence) &&
          (contentHash.length === 0 || sameBytes(cause.contentHash, contentHash)),
      ),
    )
  );
}
