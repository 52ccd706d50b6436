/**
 * Ledgers hold the spans of every release of a sender, so a recording of traces is never replaced.
 *
 * @module
 */

import {
  loadRecording,
  recordingFiles,
  type RecordingName,
  saveRecording,
  type StoredRecording,
} from "../../test/recordings/recordings.ts";
import { spanChanges } from "./span-changes.ts";

/** Saves a run beside the setup's recordings, unless its spans are like those of the newest one. */
export async function saveIfChanged<Extra extends object>(
  { scenario, name }: RecordingName,
  recording: StoredRecording<Extra>,
  home?: string,
): Promise<void> {
  const count = recordingFiles(scenario).filter(({ setup }) => setup === name).length;
  const numbered = (number: number): RecordingName => ({
    scenario,
    name: number === 1 ? name : `${name}.${number}`,
  });
  if (count > 0) {
    const changes = await spanChanges(loadRecording(numbered(count)), recording);
    if (changes.length === 0) return console.log(`${name}: its spans have not changed`);
    console.log(changes.join("\n"));
  }
  await saveRecording(numbered(count + 1), recording, home);
  console.log(`${name}: wrote ${scenario}.${numbered(count + 1).name}`);
}
