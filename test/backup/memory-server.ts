/**
 * The backup service of a ledger in memory, called without a network and on a clock that the test owns.
 *
 * @module
 */

import { create, type DescMethod } from "@bufbuild/protobuf";
import { createClient, type Transport } from "@connectrpc/connect";
import type { BackupServer, Progress } from "../../src/record/backup/backup-ports.ts";
import { directoryPlace } from "../../src/record/backup/places/directory-place.ts";
import type { Place } from "../../src/record/backup/places/place.ts";
import { openBackup, type SavedBackup } from "../../src/record/backup/saved-backup.ts";
import { backupService } from "../../src/api/rpc/backup-service.ts";
import { VerifiedBackups } from "../../src/api/rpc/verified-backups.ts";
import { type BackupRequest, type BackupResult, takeBackup } from "../../src/record/backup/take-backup.ts";
import { BackupService } from "../../src/gen/converge/ledger/v1/backup_pb.ts";
import { type Census, listStored } from "../../src/record/ledger/census.ts";
import { Ledger } from "../../src/record/ledger/ledger.ts";
import { NodeSigner } from "../../src/record/proofs/keys/node-signer.ts";
import type { Served } from "../../src/api/rpc/router.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { LedgerClock } from "../support/ledger-clock.ts";
import { FaultyStore } from "../support/ledger-store.ts";
import { appendMany, hasher, type LedgerWorld, ledgerWorld } from "../support/ledger-world.ts";
import { createMemoryStore } from "../support/memory-store.ts";

export const quiet: Progress = async () => {};

/** Replaces parts of one run of `takeBackup`. */
export interface TakeOverrides {
  readonly calls?: Partial<BackupServer>;
  readonly place?: Partial<Place>;
  readonly keyFile?: BackupRequest["keyFile"];
}

export interface MemoryServer extends Pick<LedgerWorld, "ledger" | "store" | "clock">, Disposable {
  /** A temporary directory with the server's key. */
  readonly directory: string;
  readonly keyFile: string;
  readonly nodeId: string;
  readonly signer: NodeSigner;
  readonly census: Census;
  readonly verified: VerifiedBackups;
  readonly calls: BackupServer;
  /** The target of `take`. */
  readonly place: Place;
  take(overrides?: TakeOverrides): Promise<BackupResult>;
  /** Opens the backup in `place`. */
  open(): Promise<SavedBackup>;
}

/** Returns a server whose context `c` has the entries p1 and p2. Every byte of its node id is `idByte`; its key is new. */
export async function memoryServer(idByte = 1): Promise<MemoryServer> {
  const folder = temporaryDirectory();
  const store = new FaultyStore(createMemoryStore(new Uint8Array(16).fill(idByte)));
  const clock = new LedgerClock();
  const signer = new NodeSigner({
    directory: folder.path,
    logName: "test.local",
    nodeName: undefined,
    clock,
    hasher,
    notices: { raise() {}, clear() {} },
  });
  await signer.begin(store);
  const { ledger } = ledgerWorld({ store, clock }, (all) => new Ledger({ ...all, signer }));
  await appendMany(ledger, "c", 2);
  const census: Census = { memberIds: () => [], list: (range) => listStored(store, range) };
  const parts = { ledger, census, store, signer, clock, hasher };
  const verified = new VerifiedBackups(parts);
  const calls = createClient(BackupService, directTransport(backupService(parts, verified), clock));
  const place = directoryPlace(`${folder.path}/place`);
  return {
    ledger,
    store,
    clock,
    signer,
    census,
    verified,
    calls,
    place,
    directory: folder.path,
    keyFile: signer.keys.keyFile,
    nodeId: signer.identity.nodeId,
    take: (overrides = {}) =>
      takeBackup(
        { ...place, ...overrides.place },
        { server: { ...calls, ...overrides.calls }, keyFile: overrides.keyFile, progress: quiet },
        hasher,
      ),
    async open() {
      const backup = await openBackup(place, await place.list(), hasher);
      if (backup === undefined) throw new Error("no backup was taken");
      return backup;
    },
    [Symbol.dispose]: () => folder[Symbol.dispose](),
  };
}

type Handler = (request: unknown, context: { signal: AbortSignal }) => Promise<Record<string, unknown>>;

/** Passes errors on unchanged, and advances the clock while a call waits. */
function directTransport({ implementation }: Served, clock: LedgerClock): Transport {
  const unary = async (
    method: DescMethod,
    _signal: unknown,
    _timeoutMs: unknown,
    _header: unknown,
    request: Record<string, unknown>,
  ): Promise<unknown> => {
    // The log of logs is updated once a second at most.
    if (method.localName === "beginBackup") await clock.advance(1000);
    const handler = implementation[method.localName] as unknown as Handler;
    const response = handler(create(method.input, request), { signal: new AbortController().signal });
    const settled = Promise.allSettled([response]);
    while (Bun.peek.status(settled) === "pending") await clock.advance(1);
    return { message: create(method.output, await response) };
  };
  return { unary } as unknown as Transport;
}

/** Returns the error of `work` as text. */
export function failureText(work: Promise<unknown>): Promise<string> {
  return work.then(() => "no failure", String);
}

export async function fileNames(place: Place): Promise<string[]> {
  return (await place.list()).map(({ name }) => name).sort();
}
