/**
 * Copies a whole ledger between data directories and databases: entries, the log of logs, what was signed, and its identity.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { systemErrorText } from "../../core/errors.ts";
import type { Hash, Hasher } from "../../core/hasher.ts";
import { isPostgresUrl, withoutPassword } from "../../core/postgres-url.ts";
import { sameBytes } from "../../core/same-bytes.ts";
import { orderFault } from "../damage/order-audit.ts";
import { contextPages, logPages } from "../damage/stored-rows.ts";
import { bareVerification } from "../damage/verification.ts";
import { carryOutOffline } from "../erasure/carry-out-offline.ts";
import {
  type Head,
  nodeLogId,
  type SignedHead,
  type Store,
  type StoredContext,
  type WholeStore,
} from "../ledger/store-port.ts";
import { formatKeyText, type NodeKeySet, publicKeysOf } from "../proofs/keys/ed25519.ts";
import { nodeKeyFile, readNodeKeys } from "../proofs/keys/node-keys.ts";
import { emptyRoot } from "../../core/merkle/tree-profile.ts";
import { Trees } from "../proofs/trees.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { replaceFile } from "../../system/replace-file.ts";
import { ConsumerPositions } from "./consumer-positions.ts";
import { LogCopier, logText } from "./log-copier.ts";
import { type Access, openSource, openTarget, type Source, type Target } from "./places.ts";

export interface CopyRequest extends Pick<Access, "passwordFile"> {
  /** Each is a directory or a `postgres://` address. */
  readonly from: string;
  readonly to: string;
  /** That of the source, unless it is in its directory. */
  readonly keyFile: string | undefined;
  /** True if the source is to be served afterwards, and the target is not. */
  readonly keepsSource?: boolean;
  /** Is told how many of all entries are done. */
  readonly progress: (phase: "copying" | "verifying", done: number, total: number) => Promise<void>;
}

export interface CopyResult {
  readonly contexts: number;
  readonly entries: number;
  /** Those that the target did not have. */
  readonly added: number;
  /** Undefined if the source's table of consumers is damaged. */
  readonly consumers: number | undefined;
  /** The names of those consumers whose positions could not be carried. */
  readonly replaying: readonly string[];
  /** What servers of the copy sign with; undefined if it is not known where that is. */
  readonly keyFile: string | undefined;
  /** Why the source could not be marked as moved. */
  readonly sourceNotMarked?: string;
}

const contextsPerPage = 512;
/** Logs that are compared at the same time, so that small ones share their round trips. */
const lanes = 32;

/** Afterwards servers start on only one of the two sides. Rejects with an Error that says why. A target that is refused is unchanged. */
export async function copyLedger(request: CopyRequest, access: Access, hasher: Hasher): Promise<CopyResult> {
  await using source = await openSource(request.from, access);
  const own = keyFileIn(request.from);
  const known = own === undefined ? source.publicKeys : publicKeysOf(readNodeKeys(own));
  const keyFile = request.keyFile ?? own;
  const keys = keyFile === undefined ? undefined : fittingKeys(keyFile, known);
  const publicKeys = keys === undefined ? known : publicKeysOf(keys);
  await using target = await openTarget(request.to, access);
  await source.requireUnused();
  const present = keyFileIn(request.to);
  const kept = present === undefined ? [] : publicKeysOf(fittingKeys(present, publicKeys));
  const copy = new Copy(source.store, target.store, hasher, request.progress);
  const ledgerId = await copy.check();
  const movedTo = await source.movedTo();
  if (movedTo !== undefined && request.keepsSource !== true && !(await isSuccessor(target, ledgerId)))
    throw new Error(
      `the ledger of ${nameOf(request.from)} has moved to ${movedTo}, and a second copy would sign another history under its name; ` +
        "copy from there, or first run `converge-ledger keygen --restored` on the source",
    );
  await target.begin(ledgerId, publicKeys);
  await target.inheritAccess(await source.store.inheritedAccess());
  const positions = await ConsumerPositions.read(source.store, source.consumers ?? [], () =>
    orderFault(source.store),
  );
  const sums = await copy.copyLogs(positions);
  await copy.copySigned(source);
  await carryOutOffline(target.store, hasher);
  await copy.verify(sums.entries);
  await target.setConsumers(await positions.inTarget(target.store, ledgerId));
  await source.requireUnused();
  await target.requireIntact();
  const areNewer = kept.length < publicKeys.length && kept.every((key) => isAmong(key, publicKeys));
  if (!isPostgresUrl(request.to) && areNewer && keys !== undefined)
    replaceFile(join(request.to, nodeKeyFile), formatKeyText(keys));
  const result = {
    ...sums,
    consumers: source.consumers?.length,
    replaying: positions.replaying,
    keyFile: keyFileIn(request.to) ?? keyFile,
  };
  if (request.keepsSource === true) {
    await target.markMoved(movedTo ?? nameOf(request.from));
    return result;
  }
  const sourceNotMarked = await markSource(source, request);
  await target.finish();
  return sourceNotMarked === undefined ? result : { ...result, sourceNotMarked };
}

/** Tells if a copy from a source that has moved only repeats or finishes that move. */
async function isSuccessor(target: Target, ledgerId: Uint8Array): Promise<boolean> {
  return sameBytes(await target.store.nodeId(), ledgerId) && (await target.movedTo()) === undefined;
}

/** Returns why a directory cannot be marked. A full or read-only disk must not keep its ledger from moving. */
async function markSource(source: Source, { from, to }: CopyRequest): Promise<string | undefined> {
  try {
    await source.markMoved(nameOf(to));
  } catch (error) {
    if (isPostgresUrl(from)) throw error;
    return systemErrorText(error);
  }
  await source.requireUnused();
  return undefined;
}

function nameOf(place: string): string {
  return isPostgresUrl(place) ? withoutPassword(place) : resolve(place);
}

function keyFileIn(place: string): string | undefined {
  const path = join(place, nodeKeyFile);
  return !isPostgresUrl(place) && existsSync(path) ? path : undefined;
}

function fittingKeys(path: string, known: readonly Uint8Array[]): NodeKeySet {
  const keys = readNodeKeys(path);
  const fits = publicKeysOf(keys).some((key) => isAmong(key, known));
  if (fits || known.length === 0) return keys;
  throw new Error(
    `${path} has the key of another ledger; name that of the source with --key-file, and an empty target`,
  );
}

function isAmong(key: Uint8Array, keys: readonly Uint8Array[]): boolean {
  return keys.some((other) => sameBytes(key, other));
}

class Copy {
  constructor(
    readonly source: WholeStore,
    readonly target: Store,
    readonly hasher: Hasher,
    readonly progress: CopyRequest["progress"],
  ) {}

  /** Returns the id of the ledger. Throws unless the target is empty or an earlier state of the source. */
  async check(): Promise<Uint8Array> {
    const { source, target } = this;
    const [ours, theirs] = await Promise.all([source.nodeId(), target.nodeId()]);
    // A file of the first format has none.
    const ledgerId = ours.length === 0 ? theirs : ours;
    for await (const page of logPages(target, contextsPerPage)) {
      if (!sameBytes(ledgerId, theirs)) throw new Error("the target holds another ledger; name an empty one");
      await inLanes(page, lanes, async ({ contextId, head: { log, latest } }) => {
        const head = await source.head(contextId);
        const isThere = head !== undefined && head.latest >= latest;
        if (
          isThere &&
          sameBytes(await this.#root(source, head.log, latest), await this.#root(target, log, latest))
        )
          return;
        throw new Error(
          `the target has entries in ${logText(contextId)} that the source has not; name an empty target`,
        );
      });
    }
    return ledgerId;
  }

  /** Copies the stages that the positions of consumers cut, in their order, and then the log of logs. */
  async copyLogs(positions: ConsumerPositions): Promise<Pick<CopyResult, "contexts" | "entries" | "added">> {
    const { source, target } = this;
    const copier = new LogCopier(target, this.hasher);
    const { entries: total } = await source.totals();
    const sums = { contexts: 0, entries: 0, added: 0 };
    const copyThrough = async (
      { contextId, head }: StoredContext,
      end: number,
      has: Head | undefined,
    ): Promise<void> => {
      const part = { contextId, head: { ...head, latest: Math.min(head.latest, end) } };
      for await (const count of copier.copy(source, part, has)) {
        if (contextId === nodeLogId) continue;
        sums.entries += count;
        sums.added += count;
        await this.progress("copying", sums.entries, total);
      }
    };
    for await (const page of contextPages(source, contextsPerPage)) {
      const heads = await Promise.all(page.map(({ contextId }) => target.head(contextId)));
      for (const [index, context] of page.entries()) {
        sums.contexts += 1;
        sums.entries += heads[index]?.latest ?? 0;
        await copyThrough(context, positions.firstStageEnd(context.contextId), heads[index]);
      }
    }
    for (const stage of [...positions.laterStages(), new Map([[nodeLogId, Infinity]])]) {
      await copier.flush();
      for (const page of pagesOf([...stage])) {
        const heads = await Promise.all(page.map(([id]) => Promise.all([source.head(id), target.head(id)])));
        for (const [index, [contextId, end]] of page.entries()) {
          const [head, has] = heads[index] ?? [];
          if (head !== undefined) await copyThrough({ contextId, head }, end, has);
        }
      }
    }
    await copier.flush();
    return sums;
  }

  /** With these the copy refuses to sign what contradicts the checkpoints of the source. */
  async copySigned({ generation }: Source): Promise<void> {
    for (let after: string | undefined; ;) {
      const page = await this.source.signedHeads(after, contextsPerPage);
      if (page.length === 0) break;
      await this.#sign(page);
      after = page.at(-1)?.contextId;
    }
    if (generation !== undefined)
      await this.#sign([{ contextId: nodeLogId, generation, size: 0, root: emptyRoot(this.hasher) }]);
  }

  /** Reads all of the target, hashes it anew, and compares each root with that of the source. */
  async verify(total: number): Promise<void> {
    const verification = bareVerification(this.target, this.hasher);
    let done = 0;
    for await (const page of logPages(this.source, contextsPerPage)) {
      await inLanes(page, lanes, async ({ contextId, head }) => {
        const wrong = (what: string): Error =>
          new Error(
            `the copy of ${logText(contextId)} does not verify: ${what}; verify the source, and copy to an empty target`,
          );
        const root = await this.#root(this.source, head.log, head.latest);
        for await (const step of verification.steps(contextId, undefined)) {
          if (step.kind === "damage")
            throw wrong(step.sequence > 0 ? `entry ${step.sequence}: ${step.detail}` : step.detail);
          if (step.kind === "result" && !sameBytes(step.head.root, root)) throw wrong("it has another root");
          if (step.kind === "progress" && contextId !== nodeLogId)
            await this.progress("verifying", (done += step.cost.entries), total);
        }
      });
    }
  }

  async #sign(heads: readonly SignedHead[]): Promise<void> {
    const known = await Promise.all(heads.map(({ contextId }) => this.target.signedHead(contextId)));
    const signed = heads.filter(({ generation, size }, index) => {
      const has = known[index];
      return has === undefined || (generation - has.generation || size - has.size) > 0;
    });
    await this.target.commit({ rows: [], heads: [], signed });
  }

  #root(store: Pick<Store, "contentHashes" | "subtreeRoots">, log: number, size: number): Promise<Hash> {
    return new Trees({ store, hasher: this.hasher, turn: () => Bun.sleep(0), found() {} }).root({
      log,
      size,
    });
  }
}

function* pagesOf<Item>(items: readonly Item[]): Generator<readonly Item[], void> {
  for (let first = 0; first < items.length; first += contextsPerPage)
    yield items.slice(first, first + contextsPerPage);
}
