/**
 * Consumers in a cluster. Every node stores every consumer, and the row with the latest time stands. Reads and saves go to all live
 * nodes and need a majority of the roster, so a read meets the last save. A deletion is a marker until every node has it.
 *
 * @module
 */

import type { ConsumerRange, ConsumerTable } from "../../record/consumers/consumer-table.ts";
import type { ConsumerChange, ConsumerRow } from "../../core/consumer.ts";
import { compareCodePoints } from "../../core/entry.ts";
import { refused } from "../../core/reasons.ts";
import { promisesRequired, type WriteCopies } from "../../core/write-copies.ts";
import { ConsumerRangeSchema, ConsumerRowsSchema } from "../../gen/converge/peer/v1/forward_pb.ts";
import { type BackgroundJob, startJob } from "../../system/tasks/background-job.ts";
import { notExchanged } from "../replication/refusals.ts";
import { othersAlive } from "../rules/view.ts";
import { askNode, type Codec, type ForwardedCall, mapped, plain } from "./call-codecs.ts";
import { type Answer, on } from "./cluster-ledger.ts";
import type { ClusterParts } from "./cluster-parts.ts";

/** With a `name` it asks for that row alone. */
type RowsRequest = ConsumerRange & { readonly name: string };

const rowList: Codec<ConsumerRow[]> = mapped(
  ConsumerRowsSchema,
  (rows) => ({ rows }),
  ({ rows }) => rows,
);

const readRows: ForwardedCall<RowsRequest, ConsumerRow[]> = {
  method: "consumers",
  question: plain(ConsumerRangeSchema),
  answer: rowList,
};

const putRows: ForwardedCall<ConsumerRow[], void> = {
  method: "put-consumers",
  question: rowList,
  answer: { encode: () => new Uint8Array(), decode: () => {} },
};

const answerMs = 2000;
const catchingUp = { lookMs: 1000, repeatMs: 30_000, backoff: { firstMs: 500, maxMs: 30_000 } };
const pageRows = 500;
/** A marker outlasts the calls that may still carry the deleted row. */
const markerNs = 30_000_000_000n;

export class ClusterConsumers implements ConsumerTable {
  /** To calls of other nodes. */
  readonly answers: readonly [string, Answer][] = [
    on(readRows, (request) => this.#readHere(request)),
    on(putRows, (rows) => this.#putHere(rows)),
  ];
  readonly #parts: Pick<ClusterParts, "view" | "relays" | "clock">;
  readonly #local: ConsumerTable;
  readonly #writeCopies: WriteCopies;

  constructor(
    parts: Pick<ClusterParts, "view" | "relays" | "clock">,
    local: ConsumerTable,
    writeCopies: WriteCopies,
  ) {
    this.#parts = parts;
    this.#local = local;
    this.#writeCopies = writeCopies;
  }

  async find(name: string): Promise<ConsumerRow | undefined> {
    return newestRows(await this.#read({ name, startAfter: "", limit: 1 }), 1)[0];
  }

  async list({ startAfter, limit }: ConsumerRange): Promise<ConsumerRow[]> {
    return newestRows(await this.#read({ name: "", startAfter, limit }), limit);
  }

  count(namePrefix: string): Promise<number> {
    return this.#local.count(namePrefix);
  }

  async change({ kind, row }: ConsumerChange): Promise<void> {
    const rows = [kind === "put" ? row : { ...row, prefix: "", key: "", cursor: "", isDeleted: true }];
    await this.#askAll(putRows, rows, () => this.#putHere(rows));
  }

  /** Catches up whenever other nodes are alive than before, and at intervals. */
  startCatchingUp(): BackgroundJob {
    const { view, clock } = this.#parts;
    let last = { alive: "", atMs: Number.NEGATIVE_INFINITY };
    const run = async (signal: AbortSignal): Promise<number> => {
      const now = { alive: [...othersAlive(view)].join(), atMs: clock.monotonicMs() };
      if (now.alive !== last.alive || now.atMs - last.atMs >= catchingUp.repeatMs) {
        await this.catchUp(signal);
        last = now;
      }
      return catchingUp.lookMs;
    };
    return startJob({ clock, firstDelayMs: catchingUp.lookMs, run, retry: { backoff: catchingUp.backoff } });
  }

  /** Copies the rows that this node has missed, and drops markers once no node has an older row. Rejects like `list`. */
  async catchUp(signal: AbortSignal): Promise<void> {
    const { view, clock } = this.#parts;
    for (let startAfter = ""; !signal.aborted;) {
      const pages = await this.#read({ name: "", startAfter, limit: pageRows });
      const newest = newestRows(pages, pageRows);
      const own = new Map(pages.get(view.selfId)?.map(({ name, savedAtNs }) => [name, savedAtNs]));
      const liveNames = new Set(
        [...pages.values()].flat().flatMap(({ name, isDeleted }) => (isDeleted ? [] : [name])),
      );
      const haveAllAnswered = view.roster().every((nodeId) => pages.has(nodeId));
      const changes = newest.flatMap((row): ConsumerChange[] => {
        const isSpent =
          haveAllAnswered && !liveNames.has(row.name) && clock.nowNs() - row.savedAtNs > markerNs;
        if (isSpent) return own.has(row.name) ? [{ kind: "drop", row }] : [];
        return own.get(row.name) === row.savedAtNs ? [] : [{ kind: "put", row }];
      });
      await Promise.all(changes.map((change) => this.#local.change(change)));
      const last = newest[pageRows - 1];
      if (last === undefined) return;
      startAfter = last.name;
    }
  }

  #read(request: RowsRequest): Promise<Map<string, ConsumerRow[]>> {
    return this.#askAll(readRows, request, () => this.#readHere(request));
  }

  async #readHere({ name, startAfter, limit }: RowsRequest): Promise<ConsumerRow[]> {
    if (name === "") return await this.#local.list({ startAfter, limit: Math.min(limit, pageRows) });
    const row = await this.#local.find(name);
    return row === undefined ? [] : [row];
  }

  async #putHere(rows: readonly ConsumerRow[]): Promise<void> {
    await Promise.all(rows.map((row) => this.#local.change({ kind: "put", row })));
  }

  /** Returns the answers by node. Rejects with TOO_FEW_COPIES if too few nodes answer. */
  async #askAll<Input, Output>(
    call: ForwardedCall<Input, Output>,
    input: Input,
    answerHere: () => Promise<Output>,
  ): Promise<Map<string, Output>> {
    const { view, relays } = this.#parts;
    if (!view.hasExchanged) throw notExchanged();
    const roster = view.roster();
    const answers = new Map<string, Output>();
    const ask = async (nodeId: string): Promise<void> => {
      if (nodeId === view.selfId) answers.set(nodeId, await answerHere());
      else if (view.isAlive(nodeId))
        answers.set(nodeId, await askNode(relays, nodeId, call, input, { timeoutMs: answerMs }));
    };
    const { silent = [], others = [] } = Object.groupBy(roster, (nodeId) =>
      view.isSilent(nodeId) ? "silent" : "others",
    );
    const [ofSilent, ofOthers] = [Promise.allSettled(silent.map(ask)), Promise.allSettled(others.map(ask))];
    const outcomes = await ofOthers;
    const required = promisesRequired(this.#writeCopies, roster.length);
    // Where one copy is enough, the last save may be on any node.
    if (answers.size < required || this.#writeCopies === "1") outcomes.push(...(await ofSilent));
    if (answers.size >= required) return new Map(answers);
    const missing = roster.filter((nodeId) => !answers.has(nodeId)).map((nodeId) => view.nameOf(nodeId));
    throw refused(
      "TOO_FEW_COPIES",
      `consumers need ${required} of ${roster.length} nodes, and these are down or cannot write: ${missing.join(", ")}`,
      { value: answers.size, limit: required, remedy: "start these nodes, or try again" },
      { cause: outcomes.find((outcome) => outcome.status === "rejected")?.reason },
    );
  }
}

/** Returns the newest row of each of the first `limit` names. */
function newestRows(pages: ReadonlyMap<string, readonly ConsumerRow[]>, limit: number): ConsumerRow[] {
  const newest = new Map<string, ConsumerRow>();
  for (const row of [...pages.values()].flat())
    if (row.savedAtNs > (newest.get(row.name)?.savedAtNs ?? -1n)) newest.set(row.name, row);
  return [...newest.values()].sort((a, b) => compareCodePoints(a.name, b.name)).slice(0, limit);
}
