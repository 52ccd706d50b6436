import { realpathSync } from "node:fs";
import { unlessThrown } from "../../core/unless-thrown.ts";
import type { Note, Notes } from "../hook/notes.ts";
import { outputFolderOf, stampOf } from "../hook/transcript-paths.ts";
import type { Session } from "../session.ts";
import type { HistoryFile } from "./history.ts";

/** Returns the files that have changed since they were stored, or whose entries the ledger lacks. It opens none of them. */
export async function changedFiles(
  session: Session,
  notes: Notes,
  files: readonly HistoryFile[],
): Promise<HistoryFile[]> {
  const notesByMain = new Map<string, Note | undefined>();
  const sequencesByAgent = new Map<string, Promise<Map<string, bigint>>>();
  const isStored = async ({ agent, path, main }: HistoryFile): Promise<boolean> => {
    const { complete } = notesByMain.getOrInsertComputed(main, () => notes.find(main))?.positions[path] ?? {};
    if (complete === undefined || complete.stamp !== stampOf(path)) return false;
    if (complete.outputsStamp !== unlessThrown(() => stampOf(outputFolderOf(realpathSync(path)))))
      return false;
    const sequences = await sequencesByAgent.getOrInsertComputed(agent, () =>
      latestSequences(session, `${agent}/`),
    );
    return (sequences.get(complete.contextId) ?? 0n) >= complete.sequence + BigInt(complete.addedOutputs);
  };
  const changed: HistoryFile[] = [];
  for (const file of files) if (!(await isStored(file))) changed.push(file);
  return changed;
}

async function latestSequences(
  { client, signal, readFailure }: Session,
  prefix: string,
): Promise<Map<string, bigint>> {
  const sequences = new Map<string, bigint>();
  try {
    for await (const { contextId, latestSequence } of client.list({ prefix, withErased: true, signal }))
      sequences.set(contextId, latestSequence);
  } catch (error) {
    if (readFailure(error).code !== "PERMISSION_DENIED") throw error;
  }
  return sequences;
}
