/**
 * The recordings of the scenario `history`: one context, with the framework's own report of its messages.
 *
 * @module
 */

import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { loadRecording, recordingFiles, saveRecording } from "../recordings/recordings.ts";

export interface Report {
  readonly name: string;
  readonly context: string;
  /**
   * The history as the framework returns it, a line for each part: `ROLE: TEXT`, `reasoning: TEXT`, `call ID NAME JSON`,
   * `result ID TEXT`, `error ID TEXT`, `file MEDIA-TYPE`, `notice`, and after the parts of a message `tokens INPUT OUTPUT MODEL`.
   */
  readonly reported: readonly string[];
}

export interface Recording extends Omit<Report, "context"> {
  readonly entries: readonly Entry[];
}

const scenario = "history";

export async function writeRecording(
  { name, reported }: Report,
  entries: Entry[],
  home: string,
): Promise<void> {
  const context = `stores/${name}`;
  await saveRecording(
    { scenario, name },
    { head: { context, reported }, contexts: new Map([[context, entries]]) },
    home,
  );
}

export function readRecording(name: string): Recording {
  const { head, contexts } = loadRecording<Pick<Report, "reported">>({ scenario, name });
  return { name, reported: head.reported, entries: contexts.get(head.context) ?? [] };
}

export function allRecordings(): Recording[] {
  return recordingFiles(scenario).map(({ name }) => readRecording(name));
}
