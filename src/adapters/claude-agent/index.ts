/**
 * What `converge-ledger/claude-agent` exports: a session store for the Claude Agent SDK.
 *
 * @module
 */

import type { LedgerClient, ListOptions } from "../../client/index.ts";
import { callback, checkOptions, type OptionRules, partOf } from "../../client/options.ts";
import { gapReason } from "../../core/tidying.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { callsMax } from "../concurrently.ts";
import { adapterRules, type AdapterOptions, connect } from "../connect.ts";
import { eraseContexts, erasedRangeOf, isErasureRecord } from "../erase.ts";
import { Fence, lateWriteReason } from "../fence.ts";
import { KeyedSerialQueue } from "../../system/tasks/serial.ts";
import { givenLabels, labelsMetadata, type LabelsOption } from "../labels.ts";
import { encodeName, idOf, nameOf, requiredNameOf } from "../names.ts";
import { userMetadata, type UserOption, userResolver } from "../user.ts";
import { withStandIns } from "./chain.ts";
import type { FoldSummary, ListedSession, SessionEntry, SessionKey, SessionSummary } from "./contract.ts";
import { continuesConversation, extentOf, isDeleted } from "./late-lines.ts";
import { staleSummaryReason, Summaries } from "./summaries.ts";
import { appendLines, isLine, readLine } from "./transcript.ts";

export type LedgerSessionStoreOptions = AdapterOptions & {
  /** The SDK's function of this name. With it the store keeps summaries, and `listSessions` of the SDK loads no transcripts. */
  readonly foldSessionSummary?: FoldSummary;
  /** Called when a transcript is loaded of which a part is erased or unreadable: `console.warn` unless given. If it throws, the load fails. */
  readonly onErased?: (error: Error) => void;
  /** The user of all sessions, or a function that returns the user of one. */
  readonly userId?: UserOption<SessionKey>;
  /** Of the turns that this object stores, such as `{ environment: "staging", release: "1.5" }`. */
  readonly labels?: LabelsOption;
};

const optionRules: OptionRules<LedgerSessionStoreOptions> = {
  ...adapterRules,
  foldSessionSummary: callback,
  onErased: callback,
  userId: true,
  labels: true,
};

/** A misspelt `subpath` would mean the whole session. */
const checkKey = partOf({ projectKey: true, sessionId: true, subpath: true });

export class LedgerSessionStore {
  /** Defined if the options have `foldSessionSummary`. */
  readonly listSessionSummaries?: (projectKey: string) => Promise<SessionSummary[]>;
  readonly #ledger: LedgerClient;
  readonly #prefix: string;
  readonly #summaries: Summaries | undefined;
  readonly #onErased: (error: Error) => void;
  readonly #userOf: (key: SessionKey) => string | undefined;
  readonly #labels: Readonly<Record<string, string>>;
  readonly #writes = new KeyedSerialQueue();

  constructor(options: LedgerSessionStoreOptions) {
    checkOptions("LedgerSessionStore", options, optionRules);
    this.#ledger = connect(options);
    this.#prefix = options.prefix ?? "claude/";
    this.#userOf = userResolver(options.userId);
    this.#labels = labelsMetadata(givenLabels(options.labels));
    // oxlint-disable-next-line no-console -- the SDK has no way to report an incomplete transcript
    this.#onErased = options.onErased ?? console.warn;
    if (options.foldSessionSummary === undefined) return;
    const summaries = new Summaries(this.#ledger, options.foldSessionSummary);
    this.#summaries = summaries;
    this.listSessionSummaries = (projectKey) => this.#listSummaries(summaries, projectKey);
  }

  /** Returns the id of the context of a transcript, to watch or prove it. */
  async contextOf(key: SessionKey): Promise<string> {
    checkKey(key, "the key", "LedgerSessionStore");
    const { projectKey, sessionId, subpath } = key;
    const session = `${await this.#projectOf(projectKey)}/${await requiredNameOf("sessionId", sessionId)}`;
    return subpath === undefined ? session : `${session}/${await requiredNameOf("subpath", subpath)}`;
  }

  async append(key: SessionKey, entries: readonly SessionEntry[]): Promise<void> {
    const lines = [...entries];
    if (lines.length === 0) return;
    const user = this.#userOf(key);
    await this.#inOrder(key, async () => {
      const contextId = await this.contextOf(key);
      const id = key.subpath ?? key.sessionId;
      const name = encodeName(id);
      const metadata = {
        ...(name !== (await nameOf(id)) && { name }),
        ...userMetadata(user),
        ...this.#labels,
      };
      const extent = await extentOf(this.#ledger, contextId);
      if (continuesConversation(lines) && (await isDeleted(this.#ledger, contextId, extent))) return;
      if (key.subpath !== undefined && (await this.#isSessionDeleted(key))) return;
      const receipts = await appendLines(this.#ledger, contextId, lines, metadata, extent.deletion);
      if (!(await new Fence(this.#ledger, contextId, extent.latest).keeps(receipts))) return;
      // The lines are stored. Without this summary a list only reads more of them.
      if (key.subpath === undefined) await this.#summaries?.update(contextId, key, receipts).catch(() => {});
    });
  }

  async load(key: SessionKey): Promise<SessionEntry[] | null> {
    const contextId = await this.contextOf(key);
    const lines: SessionEntry[] = [];
    const uuids = new Set<unknown>();
    const lost: bigint[] = [];
    let firstGap: bigint | undefined;
    let deletedThrough = 0;
    for await (const entry of this.#ledger.get(contextId)) {
      if (isLine(entry)) {
        const line = await readLine(this.#ledger, contextId, entry);
        if (line === undefined) lost.push(entry.sequence);
        // A copy from a dump has lost the idempotency keys that keep a line from being stored again.
        else if (!line.uuid || !uuids.has(line.uuid)) lines.push(line);
        uuids.add(line?.uuid);
      } else if (entry.erased?.reason === gapReason) firstGap ??= entry.sequence;
      else if (isErasureRecord(entry) && entry.json<{ whole: boolean }>().whole)
        deletedThrough = erasedRangeOf(entry).to;
      else if (
        entry.erased !== undefined &&
        ![staleSummaryReason, lateWriteReason].includes(entry.erased.reason)
      )
        lost.push(entry.sequence);
    }
    if (lines.length === 0) return null;
    const firstLost = lost.find((sequence) => sequence > deletedThrough);
    const chained = (firstLost ?? firstGap) === undefined ? lines : withStandIns(lines);
    // A gap in a copy may be that of a deletion or of a summary, which leave the chain whole.
    const first = firstLost ?? (chained.length > lines.length ? firstGap : undefined);
    if (first !== undefined)
      this.#onErased(
        new Error(
          `the transcript ${contextId} is incomplete, because entry ${first} is erased or unreadable: delete the session, or set onErased to accept this`,
        ),
      );
    return chained;
  }

  async listSessions(projectKey: string): Promise<ListedSession[]> {
    const sessions = await this.#below(await this.#projectOf(projectKey));
    return sessions.map(({ id, mtime }) => ({ sessionId: id, mtime }));
  }

  async listSubkeys({ projectKey, sessionId }: SessionKey): Promise<string[]> {
    return (await this.#below(await this.contextOf({ projectKey, sessionId }))).map(({ id }) => id);
  }

  /** Erases a transcript; without `subpath`, those of the session's subagents too. */
  async delete(key: SessionKey): Promise<void> {
    await this.#inOrder(key, async () => {
      const own = await this.contextOf(key);
      const subagents: string[] = [];
      const unanswered: string[] = [];
      const below: ListOptions = {
        prefix: `${own}/`,
        // An earlier erasure may not be confirmed yet.
        withErased: true,
        onUnanswered: (nodes) => unanswered.push(...nodes),
      };
      if (key.subpath === undefined)
        for await (const { contextId } of this.#ledger.list(below)) subagents.push(contextId);
      await eraseContexts(this.#ledger, [...subagents, own], "session deleted");
      if (unanswered.length > 0)
        throw new Error(
          `${unanswered.join(", ")} did not answer, and may have transcripts of subagents: delete the session again later`,
        );
    });
  }

  async #isSessionDeleted({ projectKey, sessionId }: SessionKey): Promise<boolean> {
    const contextId = await this.contextOf({ projectKey, sessionId });
    return await isDeleted(this.#ledger, contextId, await extentOf(this.#ledger, contextId));
  }

  async #projectOf(projectKey: string): Promise<string> {
    return this.#prefix + (await requiredNameOf("projectKey", projectKey));
  }

  /** Lists the sessions of a project, or the subpaths of a session. */
  async #below(parent: string): Promise<{ id: string; mtime: number }[]> {
    const found = [];
    for await (const { contextId, lastAppendedAtNs } of this.#ledger.list({ prefix: `${parent}/` })) {
      const name = contextId.slice(parent.length + 1);
      const id = name.includes("/") ? undefined : (idOf(name) ?? (await this.#longIdIn(contextId, name)));
      if (id !== undefined) found.push({ id, mtime: Number(lastAppendedAtNs / 1_000_000n) });
    }
    return found;
  }

  /** A name that was cut is whole in the metadata of each line. */
  async #longIdIn(contextId: string, name: string): Promise<string | undefined> {
    if (!name.includes("~")) return undefined;
    for await (const { metadata } of this.#ledger.get(contextId, { newestFirst: true })) {
      const id = idOf(metadata["name"] ?? "");
      if (id !== undefined && (await nameOf(id)) === name) return id;
    }
    return undefined;
  }

  async #listSummaries(summaries: Summaries, projectKey: string): Promise<SessionSummary[]> {
    const found = await inLanes(
      await this.listSessions(projectKey),
      callsMax,
      async ({ sessionId, mtime }) => {
        const key = { projectKey, sessionId };
        const { data } = await summaries.read(await this.contextOf(key), key);
        return data === undefined ? [] : [{ sessionId, mtime, data }];
      },
    );
    return found.flat();
  }

  async #inOrder({ projectKey, sessionId }: SessionKey, write: () => Promise<void>): Promise<void> {
    await this.#writes.run(JSON.stringify([projectKey, sessionId]), write);
  }
}
