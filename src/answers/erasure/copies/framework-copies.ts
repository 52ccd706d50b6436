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
import type { ErasurePort } from "../model/port.ts";
import { lookUpLanes, mayRead } from "../model/reads.ts";

export type CopyPort = Pick<ErasurePort, "gaps" | "may" | "scan" | "sequencesOf">;

type Source = ConversationSource | undefined;
type Members = readonly Part[];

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
  const found = await lookUpLanes.all(
    [...stored, ...logsWithoutTrace(port, id, source, members)].map(
      (copies) => async () => await selectedParts(port, copies.role, await selectionOf(copies)),
    ),
  );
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
 * The server stores a record that has only `session.id` with the service, and up to 0.5.0 also the events of coding agents. The others
 * must be gone before the user's id is.
 */
function logsWithoutTrace(port: CopyPort, id: string, source: Source, members: Members): Copies[] {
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
  const conditions = [{ "json.attributes.session.id": name }, ...(mayBeOfAgent ? [ofCodex] : [])];
  const atServices = [...new Set([id, ...services])].flatMap((contextId) =>
    conditions.map((where) => ({ context: serviceOf(contextId), key: "log", where })),
  );
  return [...atServices, { context: id, key: "log" }].map((selection) => ({ role: "logs", selection }));
}

/** Returns the selected entries by context. The parts of a split value come before its entry, which alone leads to them. */
export async function selectedParts(
  port: CopyPort,
  role: Part["role"],
  selection: EntrySelection,
): Promise<Part[]> {
  const found = await unlessDenied(sequencesByContext(port, selection));
  if (found === undefined)
    port.gaps.add(
      `no scope to read ${selection.context ?? `${selection.prefix}*`}, which may have copies; with that scope, erase the conversations again by their ids`,
    );
  return [...(found ?? [])].map(([contextId, own]) => ({ contextId, role, ranges: rangesOf(own) }));
}

async function sequencesByContext(port: CopyPort, selection: EntrySelection): Promise<Map<string, bigint[]>> {
  const found = new Map<string, bigint[]>();
  for await (const { contextId, entry } of port.scan(selection)) {
    const list = unlessThrown(() => partListOf(ledgerEntry(entry, contextId)));
    const parts = list === undefined ? [] : await port.sequencesOf(contextId, list.partsKey, entry.sequence);
    found.getOrInsert(contextId, []).push(...parts, entry.sequence);
  }
  return found;
}
