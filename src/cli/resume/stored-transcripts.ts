/**
 * Reads the lines of a coding agent's transcripts back from the ledger.
 *
 * @module
 */

import { encodeName, idOf } from "../../adapters/names.ts";
import type { LedgerEntry } from "../../client/entry.ts";
import { isOutputPiece, type OutputPiece, toolOutputKey } from "../../readers/formats/claude/tool-output.ts";
import { parseJson } from "../../readers/formats/values.ts";
import { isJsonObject, type JsonObject } from "../../core/json-values.ts";
import { decodeUtf8 } from "../../core/utf8.ts";
import { isCallError, type Session } from "../session.ts";

export interface StoredLine {
  /** Undefined if the line is erased or unreadable. Its fields then have at most its ids. */
  readonly json: string | undefined;
  readonly fields: JsonObject;
}

export interface SubagentTranscript {
  readonly contextId: string;
  /** Such as `subagents/agent-1`. */
  readonly name: string;
  readonly lines: readonly StoredLine[];
}

const subagentsMark = `/${encodeName("subagents/")}`;

const lineKey = /^(?:codex-)?line:/;
const lostLine: StoredLine = { json: undefined, fields: {} };

export class StoredTranscripts {
  /** The number of erased and unreadable lines that were read. */
  lostLines = 0;
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  async linesOf(contextId: string): Promise<StoredLine[]> {
    const { client, signal } = this.#session;
    const lines: StoredLine[] = [];
    for await (const entry of client.get(contextId, { signal })) {
      if (entry.erased !== undefined) lines.push(lostLine);
      else if (lineKey.test(entry.key)) lines.push(await this.#lineOf(contextId, entry));
    }
    this.lostLines += lines.filter(({ json }) => json === undefined).length;
    return lines;
  }

  async outputPiecesOf(contextId: string): Promise<OutputPiece[]> {
    const { client, signal } = this.#session;
    const pieces: OutputPiece[] = [];
    for await (const entry of client.get(contextId, { key: toolOutputKey, signal })) {
      const { fields } = await this.#lineOf(contextId, entry);
      if (isOutputPiece(fields)) pieces.push(fields);
    }
    return pieces;
  }

  async subagentsOf(mainId: string): Promise<SubagentTranscript[]> {
    const { client, signal } = this.#session;
    const subagents: SubagentTranscript[] = [];
    for await (const { contextId } of client.list({ prefix: mainId + subagentsMark, signal })) {
      const name = idOf(contextId.slice(mainId.length + 1));
      const lines = await this.linesOf(contextId);
      if (name !== undefined && lines.some(({ json }) => json !== undefined))
        subagents.push({ contextId, name, lines });
    }
    return subagents;
  }

  /** Returns the contexts of a session in all projects below a prefix. */
  async contextsOf(prefix: string, sessionId: string): Promise<string[]> {
    const { client, signal } = this.#session;
    const found: string[] = [];
    for await (const { contextId } of client.list({ prefix, signal }))
      if (contextId.endsWith(`/${sessionId}`)) found.push(contextId);
    return found;
  }

  async #lineOf(contextId: string, entry: LedgerEntry): Promise<StoredLine> {
    const { client, signal } = this.#session;
    let bytes: Uint8Array;
    try {
      bytes = await client.read(contextId, entry, { signal }).bytes();
    } catch (error) {
      if (isCallError(error)) throw error;
      // A part of a large line is erased.
      return lostLine;
    }
    const fields = parseJson(bytes);
    if (!isJsonObject(fields) || fields["type"] === "unreadable") return lostLine;
    if (fields["type"] === "erased") return { json: undefined, fields };
    return { json: decodeUtf8(bytes).replaceAll(/[\r\n]/g, ""), fields };
  }
}
