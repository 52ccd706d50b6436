/**
 * The conversations that a run of the hook stores: that of its event, and then those that earlier runs have not finished.
 *
 * @module
 */

import { existsSync, statSync } from "node:fs";
import { agents, type CodingAgent } from "./agents.ts";
import { isExcluded } from "./excluded.ts";
import type { Note, Notes } from "./notes.ts";
import { type Run, storeTranscript, type Storing } from "./store-transcript.ts";
import { stampOf } from "./transcript-paths.ts";

/** An agent writes a transcript only with the first prompt, which may come this long after its start. */
const absentMsMax = 7 * 24 * 3_600_000;

/** Yields `own`, and the other conversations with new lines. `isThorough` also finds those that grew after their last event. */
export function* backlog(
  notes: Notes,
  own: Note | undefined,
  excluded: readonly string[],
  isThorough: boolean,
): Generator<Note, void> {
  if (own !== undefined) yield own;
  for (const state of isThorough ? (["due", "done"] as const) : (["due"] as const))
    for (const note of notes.list(state)) {
      const isGone = !existsSync(note.transcript);
      if (isGone && Date.now() - note.notedAtMs > absentMsMax) notes.remove(note);
      if (isGone || note.transcript === own?.transcript || !Object.hasOwn(agents, note.agent)) continue;
      const hasWork = state === "due" || transcriptsOf(note).some((path) => hasGrown(note, path));
      if (hasWork && !isExcluded(note.folders, excluded)) yield note;
    }
}

/** Stores conversations until the time is up, and returns the failures. Throws if the ledger does not answer. */
export async function storeAll(run: Run, notes: Notes, conversations: Iterable<Note>): Promise<unknown[]> {
  const failures: unknown[] = [];
  for (const note of conversations) {
    await storeConversation(run, notes, note).catch(async (error: unknown) => {
      const { transient, code } = (await import("../../client/failure.ts")).readFailure(error);
      if (transient || code === "DEADLINE_EXCEEDED") throw error;
      failures.push(error);
    });
    if (run.isLate()) break;
  }
  return failures;
}

async function storeConversation(run: Run, notes: Notes, note: Note): Promise<void> {
  const { transcript, positions, keepsSecrets } = note;
  for (const path of transcriptsOf(note)) {
    if (path !== transcript && !hasGrown(note, path)) continue;
    const storing = { shape: agents[note.agent].shape, keepsSecrets, save: positionSaver(notes, note, path) };
    if (!(await storeTranscript(run, storing, path, positions[path] ?? undefined))) return;
    // Each run gets to one subagent at least.
    if (path !== transcript && run.isLate()) return;
  }
  if (existsSync(transcript)) notes.finish(note);
}

export function positionSaver(notes: Notes, note: Note, path: string): Storing["save"] {
  return (position) => {
    // A ledger that lacks the entries of one transcript may lack those of the others.
    for (const other of position === undefined ? Object.keys(note.positions) : [path])
      note.positions[other] = position ?? null;
    notes.save(note);
  };
}

function transcriptsOf({ agent, transcript, positions }: Note): string[] {
  const { subagentsOf }: CodingAgent = agents[agent];
  const paths = new Set([transcript, ...Object.keys(positions), ...(subagentsOf?.(transcript) ?? [])]);
  return [...paths].filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
}

function hasGrown({ positions }: Note, path: string): boolean {
  const { complete, offset } = positions[path] ?? {};
  if (complete !== undefined) return complete.stamp !== stampOf(path);
  return statSync(path, { throwIfNoEntry: false })?.size !== offset;
}
