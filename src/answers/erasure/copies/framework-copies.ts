/**
 * The copies of a conversation's contents outside its members.
 *
 * @module
 */

import { sha256Of } from "../../../adapters/text.ts";
import { ledgerEntry } from "../../../client/entry.ts";
import { partListOf } from "../../../client/value-calls.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import type { ConversationSource } from "../../../readers/conversation.ts";
import type { Copies, EntrySelection } from "../../../readers/formats/format.ts";
import { frameworkFormatOf, frameworks } from "../../../readers/formats/formats.ts";
import { unlessDenied } from "../../../readers/members.ts";
import { nameIn } from "../model/names.ts";
import { contextsOf, type Part } from "../model/parts.ts";
import { rangesOf } from "../model/ranges.ts";
import type { ErasurePort, FoundEntry } from "../model/port.ts";
import { lookUpLanes, mayRead } from "../model/reads.ts";

type CopyPort = Pick<ErasurePort, "gaps" | "may" | "scan" | "logsNaming" | "sequencesOf">;

type Source = ConversationSource | undefined;
type Members = readonly Part[];
type LookUp = () => Promise<Part[]>;

const agentSessionId = /^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/;
const codexLogScope = "codex_otel.log_only";

/** Without a source, as after the erasure of the main context, every framework is asked. */
export async function copiesOf(
  port: CopyPort,
  id: string,
  source: Source,
  members: Members,
): Promise<Part[]> {
  const formats = source === undefined ? Object.values(frameworks) : [frameworkFormatOf(source)];
  const stored = formats.flatMap((format) => format?.copiesOf(id, nameIn(id)) ?? []);
  const memberIds = contextsOf(members);
  const found = await lookUpLanes.all([
    ...stored.map((copies) => async () => await selectedParts(port, copies.role, await selectionOf(copies))),
    ...logsWithoutTrace(port, id, source, members),
  ]);
  return found.flat().flatMap((part): Part[] => {
    const { contextId, role, ranges } = part;
    if (role !== "run") return [part];
    return ranges?.[0]?.from === 1n && !memberIds.has(contextId) ? [{ contextId, role }] : [];
  });
}

async function selectionOf({ selection, digest }: Copies): Promise<EntrySelection> {
  if (digest === undefined) return selection;
  const value = (await sha256Of(digest.text)).slice(0, 32);
  return { ...selection, where: { ...selection.where, [digest.field]: value } };
}

/**
 * The server stores a record without `gen_ai.conversation.id` with the service, and up to 0.5.0 also the events of coding agents. The others
 * must be gone before the user's id is.
 */
function logsWithoutTrace(port: CopyPort, id: string, source: Source, members: Members): LookUp[] {
  const serviceOf = (contextId: string): string => contextId.replace(/(?<=.)\/[^/]*$/, "");
  // An earlier erasure may have lacked the scope for the service.
  const isRepeated = members[0]?.isErased === true && mayRead(port, serviceOf(id));
  const name = nameIn(id);
  const mayBeOfAgent = agentSessionId.test(name);
  const mayHaveLogs =
    isRepeated || (mayBeOfAgent && source === "otel") || members.some(({ role }) => role === "trace");
  if (!mayHaveLogs || tracePrefixOf(id) !== undefined) return [];
  const services = members.filter(({ role }) => role === "service").map(({ contextId }) => contextId);
  const ofCodex = { "json.attributes.conversation.id": name, "json.scope.name": codexLogScope };
  const atServices = [...new Set([id, ...services].map(serviceOf))].map((context): LookUp => {
    async function* logs(): AsyncGenerator<FoundEntry, void> {
      // Unlike `logsNaming`, a filter also sees into a split record.
      yield* port.scan({ context, key: "log", where: { "json.attributes.session.id": name } });
      yield* port.logsNaming(id, context);
      if (mayBeOfAgent) yield* port.scan({ context, key: "log", where: ofCodex });
    }
    return () => selectedParts(port, "logs", { context }, logs());
  });
  return [...atServices, () => selectedParts(port, "logs", { context: id, key: "log" })];
}

/** Returns the selected entries by context. The parts of a split value come before its entry, which alone leads to them. */
export async function selectedParts(
  port: CopyPort,
  role: Part["role"],
  selection: EntrySelection,
  entries: AsyncIterable<FoundEntry> = port.scan(selection),
): Promise<Part[]> {
  const found = await unlessDenied(sequencesByContext(port, entries));
  if (found === undefined)
    port.gaps.add(
      `no scope to read ${selection.context ?? `${selection.prefix}*`}, which may have copies; with that scope, erase the conversations again by their ids`,
    );
  return [...(found ?? [])].map(([contextId, own]) => ({ contextId, role, ranges: rangesOf(own) }));
}

async function sequencesByContext(
  port: CopyPort,
  entries: AsyncIterable<FoundEntry>,
): Promise<Map<string, Set<bigint>>> {
  const found = new Map<string, Set<bigint>>();
  for await (const { contextId, entry } of entries) {
    const list = unlessThrown(() => partListOf(ledgerEntry(entry, contextId)));
    const parts = list === undefined ? [] : await port.sequencesOf(contextId, list.partsKey, entry.sequence);
    const sequences = found.getOrInsertComputed(contextId, () => new Set());
    for (const sequence of [...parts, entry.sequence]) sequences.add(sequence);
  }
  return found;
}
