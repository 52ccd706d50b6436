/**
 * Pydantic AI gives the run of a delegate a conversation id of its own, unless the application passes one. `parents/RUN` lists the
 * children of a run, and a child counts only if its own records name that parent.
 *
 * @module
 */

import { nameOf } from "../../../adapters/names.ts";
import { asObject, firstText } from "../../../core/json-values.ts";
import { outlineOf, usersOf } from "../../../readers/conversation-users.ts";
import { parseJson } from "../../../readers/formats/values.ts";
import { sampleOf, unlessDenied } from "../../../readers/members.ts";
import { type Part, type Stay, wholeContextsOf } from "../model/parts.ts";
import { rangesOf } from "../model/ranges.ts";
import type { ErasurePort } from "../model/port.ts";

export interface Delegates {
  /** A child comes before the entry that lists it. */
  readonly parts: readonly Part[];
  readonly stays: readonly Stay[];
}

/** The record of a run, with the ids of contexts in the place of its own. */
interface RunRecord {
  readonly sequence: bigint;
  readonly run: string;
  readonly parent: string | undefined;
  /** The context that has its messages. */
  readonly home: string;
}

const source = "pydantic-ai";

/** `known` are the parts of the conversation `id` itself. */
export async function childRunsOf(port: ErasurePort, id: string, known: readonly Part[]): Promise<Delegates> {
  const store = /^(.*)(?:conversations|histories|runs)\/[^/]+$/s.exec(id)?.[1];
  if (store === undefined) return { parts: [], stays: [] };
  const [members, own] = [wholeContextsOf(known), wholeContextsOf(known)];
  let ownUsers: Promise<string[]> | undefined;

  /** Returns undefined if the context also serves another chat or user. */
  const partsOf = async (home: string): Promise<Part[] | undefined> => {
    const records = await recordsIn(port, store, home);
    if (records === undefined) return undefined;
    const state = await port.stateOf(home);
    if (state === undefined || state.isErased) return [];
    const descendants = new Set(own);
    for (const { run, parent = "" } of records) {
      if (!descendants.has(parent)) return undefined;
      descendants.add(run);
    }
    const storedChat = `${store}conversations${home.slice(home.lastIndexOf("/"))}`;
    const sample = await unlessDenied(port.read((outlines) => sampleOf(outlines, storedChat, true)));
    if (records.length === 0 || sample?.length !== 0) return undefined;
    const child = await port.read((outlines) =>
      outlineOf(outlines, { id: home, source }, { marksWithheld: true }),
    );
    if (child.users.length > 0) ownUsers ??= port.read((outlines) => usersOf(outlines, { id, source }));
    if (!new Set(child.users).isSubsetOf(new Set(await ownUsers))) return undefined;
    return [
      ...child.members.slice(1),
      { contextId: home, role: records[0]?.run === home ? "run" : "history", ...state },
    ];
  };

  const parts: Part[] = [];
  const refused = new Set<string>();
  // The runs that are added on the way are visited too.
  for (const run of own.values().filter((contextId) => contextId.startsWith(`${store}runs/`))) {
    const index = `${store}parents/${run.slice(`${store}runs/`.length)}`;
    for (const { sequence, home } of (await recordsIn(port, store, index)) ?? []) {
      if (members.has(home)) continue;
      const child = own.has(home) ? [] : await partsOf(home);
      if (child === undefined) refused.add(home);
      else parts.unshift(...child, { contextId: index, role: "index", ranges: rangesOf([sequence]) });
      for (const { contextId } of child ?? []) own.add(contextId);
    }
  }
  const why = "has a run that this chat has delegated, but is not known to be this chat's alone";
  return { parts, stays: Array.from(refused.difference(own), (contextId) => ({ contextId, why })) };
}

/** Returns undefined if the caller may not read the context. */
function recordsIn(port: ErasurePort, store: string, contextId: string): Promise<RunRecord[] | undefined> {
  const contextOf = async (folder: string, value: unknown): Promise<string | undefined> => {
    const id = firstText(value);
    return id && `${store}${folder}/${await nameOf(id)}`;
  };
  const read = port.read(async (outlines) => {
    const records: RunRecord[] = [];
    for await (const { key, payload, sequence } of outlines.entries(contextId, 0n, true)) {
      const record = asObject(key === "run" ? parseJson(payload) : undefined);
      const run = await contextOf("runs", record["run_id"]);
      if (run === undefined) continue;
      const parent = await contextOf("runs", record["parent_run_id"]);
      records.push({
        sequence,
        run,
        parent,
        home: (await contextOf("histories", record["conversation_id"])) ?? run,
      });
    }
    return records;
  });
  return unlessDenied(read);
}
