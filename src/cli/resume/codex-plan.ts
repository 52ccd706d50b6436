/**
 * The files of a thread of Codex: its own, those of its subagents, and those of the threads that it was forked from.
 *
 * @module
 */

import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { quote } from "../../core/errors.ts";
import { asObject, firstText } from "../../core/json-values.ts";
import { jsonIfValid } from "../../core/unless-thrown.ts";
import { partsOf } from "../import/erased/stored-sessions.ts";
import { type AgentFile, type AgentFolder, transcriptFile } from "./agent-folder.ts";
import { type Rollout, rolloutOf } from "./codex-rollout.ts";
import { withBaseOffset } from "./file-references.ts";
import { type Plan, sessionIdOf } from "./plan.ts";
import { standIn } from "./stand-ins.ts";
import type { StoredTranscripts } from "./stored-transcripts.ts";

export async function codexPlan(
  stored: StoredTranscripts,
  contextId: string,
  folder: AgentFolder,
): Promise<Plan> {
  const main = rolloutOf(contextId, await stored.linesOf(contextId));
  const rollouts = new RolloutFiles(stored, partsOf(contextId).prefix, folder);
  const transcript = await rollouts.add(main);
  for (const { name, lines } of await stored.subagentsOf(contextId))
    await rollouts.add(rolloutOf(name, lines, main.id));
  const isMain = ({ path }: AgentFile): number => Number(path === transcript);
  const verbs = transcript.startsWith("archived_") ? ["unarchive", "resume"] : ["resume"];
  return {
    files: rollouts.files.toSorted((a, b) => isMain(a) - isMain(b)),
    transcript,
    project: firstText(main.header["cwd"]),
    commands: verbs.map((verb) => `codex ${verb} ${main.id}`),
  };
}

/** Collects the files of the threads that Codex does not have. */
class RolloutFiles {
  readonly files: AgentFile[] = [];
  readonly #stored: StoredTranscripts;
  readonly #prefix: string;
  readonly #folder: AgentFolder;
  /** By thread. Undefined while its origin is looked for. */
  readonly #lines = new Map<string, readonly string[] | undefined>();

  constructor(stored: StoredTranscripts, prefix: string, folder: AgentFolder) {
    this.#stored = stored;
    this.#prefix = prefix;
    this.#folder = folder;
  }

  /** Returns the path of the new or existing file. */
  async add(rollout: Rollout): Promise<string> {
    const existing = this.#existingPath(rollout.id);
    if (existing !== undefined) return existing;
    if (this.#lines.has(rollout.id)) throw new Error(`the thread ${quote(rollout.id)} is stored twice`);
    this.#lines.set(rollout.id, undefined);
    const lines = rollout.lines.with(0, await this.#firstLineOf(rollout));
    this.#lines.set(rollout.id, lines);
    const path = pathOf(rollout);
    this.files.push(transcriptFile(path, lines));
    return path;
  }

  /** A fork names a byte of its origin's file. Redacted and erased text moves that byte. */
  async #firstLineOf({ id, header, started, lines: [first = ""] }: Rollout): Promise<string> {
    const { thread_id: originId, end_ordinal_exclusive: end } = asObject(header["history_base"]);
    if (typeof end !== "number") return first;
    const origin = await this.#linesOf(sessionIdOf(id, [originId]));
    const offset = origin && offsetOf(origin, end);
    if (offset !== undefined) return withBaseOffset(first, offset);
    // Without its origin, the fork resumes with its own turns.
    this.#stored.lostLines += end;
    const payload = { ...header, history_base: undefined, history_mode: undefined };
    return standIn({ timestamp: started.toISOString(), type: "session_meta", payload });
  }

  async #linesOf(id: string): Promise<readonly string[] | undefined> {
    const existing = this.#existingPath(id);
    if (existing !== undefined) {
      const bytes = await readFile(join(this.#folder.path, existing));
      return (existing.endsWith(".zst") ? await Bun.zstdDecompress(bytes) : bytes).toString().split("\n");
    }
    const [contextId] = this.#lines.has(id) ? [] : await this.#stored.contextsOf(this.#prefix, id);
    if (contextId !== undefined) await this.add(rolloutOf(contextId, await this.#stored.linesOf(contextId)));
    return this.#lines.get(id);
  }

  #existingPath(id: string): string | undefined {
    return this.#folder.find(`{sessions,archived_sessions}/**/rollout-*${id}.{jsonl,jsonl.zst}`);
  }
}

/** Codex names a file by the local time of the thread's start, and remembers that path in a database. */
function pathOf({ id, started }: Rollout): string {
  const local = new Date(started.getTime() - started.getTimezoneOffset() * 60_000).toISOString();
  const day = local.slice(0, 10).replaceAll("-", "/");
  return `sessions/${day}/rollout-${local.slice(0, 19).replaceAll(":", "-")}-${id}.jsonl`;
}

/** Returns the number of bytes before an ordinal, or undefined if the lines do not reach it. */
function offsetOf(lines: readonly string[], ordinal: number): number | undefined {
  let offset = 0;
  for (const line of lines) {
    offset += Buffer.byteLength(line) + 1;
    if (asObject(jsonIfValid(line))["ordinal"] === ordinal - 1) return offset;
  }
  return undefined;
}
