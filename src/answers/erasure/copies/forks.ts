/**
 * The forks, originals and moved copies of conversations. A copied entry keeps an id, which the search index has as a field.
 *
 * @module
 */

import { stepRecordKey } from "../../../adapters/langgraph/layout.ts";
import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Entry } from "../../../gen/converge/context/v1/context_pb.ts";
import { isUniqueLineId } from "../../../readers/formats/coding-agents.ts";
import { isPartEntry, partListIn } from "../../../readers/formats/split-value.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { sampleOf } from "../../../readers/members.ts";
import { sha256Hex } from "../../../system/sha256.ts";
import type { Plan } from "../model/chat.ts";
import { nameIn } from "../model/names.ts";
import { hasContents, type KnownCopy } from "../model/parts.ts";
import type { ErasurePort } from "../model/port.ts";
import { contextsWithAny } from "../model/reads.ts";

interface Copying {
  /** The end of a conversation's id that differs among its copies. */
  readonly ownPart: RegExp;
  /** Returns ids of which every fork has one. */
  readonly idsOf: (port: ErasurePort, id: string) => Promise<string[]>;
  /** The fields in which a copy may have such an id. */
  readonly fields: readonly string[];
  /** Selects the entries that have these fields. */
  readonly where: Readonly<Record<string, string>>;
}

/** A fork begins at the start or at a compaction, but its first lines may be erased. */
const leadingLines = 4;

const copyings: Readonly<Record<string, Copying>> = {
  claude: transcriptCopying("line:", "user", ["uuid", "forkedFrom.messageUuid"]),
  codex: transcriptCopying("codex-line:", "session_meta", ["payload.id", "payload.forked_from_id"]),
  gemini: transcriptCopying("gemini-line:", "user", ["id"]),
  langgraph: { ownPart: /[^/]+$/, idsOf: firstCheckpointKeys, fields: ["key"], where: {} },
};

export interface Forks {
  /** Those that have the subject's messages. */
  readonly known: KnownCopy[];
  /** Those of `known` that have nothing else. */
  readonly mere: string[];
  readonly all: ReadonlySet<string>;
}

type Original = Pick<Plan, "id" | "source">;

export const sharesMessages = "shares messages with it, as a fork, an original or a copy";

/** What a user's chat has from an older one that is not the user's, such as a template, is not known to be the user's. */
export async function classifyForks(port: ErasurePort, plans: Original[], isOfUser: boolean): Promise<Forks> {
  const forks: Forks = { known: [], mere: [], all: await findForks(port, plans) };
  for (const plan of forks.all.size === 0 ? [] : plans) {
    const ids = [...(await findForks(port, [plan])).intersection(forks.all)];
    if (ids.length === 0) continue;
    const own = await outlineOf(port, plan);
    const outlines = await Array.fromAsync(ids, (id) => outlineOf(port, { ...plan, id }));
    const older = outlines.filter(({ firstNs }) => firstNs <= own.firstContentsNs);
    const isThread = plan.source === "langgraph";
    const added = older.reduce((rest, { marks }) => rest.difference(marks), own.marks);
    for (const { id, size, marks, others } of outlines) {
      const hasOwnPart = older.length === 0 || (isThread && !marks.isDisjointFrom(added));
      if (isOfUser && !hasOwnPart) continue;
      forks.known.push({ contextId: id, kind: "shared", from: 1n, to: size });
      const hasNothingElse = marks.isSubsetOf(own.marks) && others.isSubsetOf(own.others);
      if ((isThread ? hasOwnPart : nameIn(id) === nameIn(plan.id)) && hasNothingElse) forks.mere.push(id);
    }
  }
  return forks;
}

interface Outline {
  readonly id: string;
  size: bigint;
  /** The times of its first entry, and of the first that is not erased. */
  firstNs: bigint;
  firstContentsNs: bigint;
  /** What a copy has too: the keys of LangGraph's checkpoints, or the hashes of a transcript's lines. */
  readonly marks: Set<string>;
  /** What a thread has beside its checkpoints, such as the answer to an interrupt. Unlike marks, these may be equal by chance. */
  readonly others: Set<string>;
}

function outlineOf(port: ErasurePort, { id, source }: Original): Promise<Outline> {
  return port.read(async (outlines) => {
    const outline: Outline = {
      id,
      size: 0n,
      firstNs: 0n,
      firstContentsNs: 0n,
      marks: new Set(),
      others: new Set(),
    };
    for await (const entry of outlines.entries(id, 0n)) {
      outline.size = entry.sequence;
      outline.firstNs ||= entry.appendedAtNs;
      if (!hasContents(entry)) continue;
      outline.firstContentsNs ||= entry.appendedAtNs;
      if (source !== "langgraph") outline.marks.add(sha256Hex(entry.payload));
      else if (entry.key.startsWith("id:")) outline.marks.add(entry.key);
      else if (isBesideCheckpoints(entry)) outline.others.add(`${entry.key} ${contentsIdOf(entry)}`);
    }
    return outline;
  });
}

function isBesideCheckpoints(entry: Entry): boolean {
  return !/^(?:checkpoint|value):/.test(entry.key) && entry.key !== stepRecordKey && !isPartEntry(entry);
}

/** The parts of a large write have another key in a copy, which keeps the name of its call. */
function contentsIdOf(entry: Entry): string {
  return (partListIn(entry) && entry.metadata["call"]) ?? sha256Hex(entry.payload);
}

/** Returns main contexts other than those of the plans. */
export async function findForks(port: ErasurePort, plans: readonly Original[]): Promise<Set<string>> {
  const found = new Set<string>();
  for (const [source, copying] of Object.entries(copyings)) {
    const ofSource = plans.filter((plan) => plan.source === source);
    for (const [prefix, group] of Map.groupBy(ofSource, ({ id }) => id.replace(copying.ownPart, ""))) {
      const ids: string[] = [];
      for (const { id } of group) ids.push(...(await copying.idsOf(port, id)));
      for (const contextId of await contextsWithAny(
        port,
        { prefix, where: copying.where },
        copying.fields,
        ids,
      ))
        found.add(contextId.replace(/\/subagents%2F[^/]+$/, ""));
    }
  }
  return found.difference(new Set(plans.map(({ id }) => id)));
}

function transcriptCopying(keyPrefix: string, type: string, paths: readonly string[]): Copying {
  // The hook's placeholder for an erased line has its key and its id, but another type.
  const where = { key: keyPrefix + type, "json.type": type };
  return {
    ownPart: /(?:(?<=\/)[^/]+\/)?[^/]+$/,
    fields: paths.map((path) => `json.${path}`),
    where,
    async idsOf(port, id) {
      const ids = new Set<string>();
      let wanted = leadingLines;
      for await (const { entry } of port.scan({ context: id, where })) {
        const line = asObject(parseJson(entry.payload));
        if (isSummary(line)) wanted = leadingLines;
        if (--wanted >= 0) for (const path of paths) ids.add(textAt(line, path));
      }
      return [...ids].filter(isUniqueLineId);
    },
  };
}

function isSummary({ isCompactSummary, content }: JsonObject): boolean {
  return isCompactSummary === true || JSON.stringify(content ?? "").includes("<state_snapshot>");
}

function textAt(line: JsonObject, path: string): string {
  return firstText(path.split(".").reduce<unknown>((value, name) => asObject(value)[name], line)) ?? "";
}

/** A checkpoint has an entry whose key ends with its id, also in an encrypted thread. */
async function firstCheckpointKeys(port: ErasurePort, id: string): Promise<string[]> {
  const sample = await port.read((outlines) => sampleOf(outlines, id));
  return sample.map(({ key }) => key).filter((key) => /^id::[\da-f-]{36}$/.test(key));
}
