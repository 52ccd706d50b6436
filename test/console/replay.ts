/**
 * Stores a recording as if it had been made lately, so that the console's periods select it on any day.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/index.ts";
import { clientMetadata } from "../../src/core/entry.ts";
import { loadRecording, type RecordingName } from "../recordings/recordings.ts";

export interface Replay extends RecordingName {
  readonly prefix: string;
  /** Of its first recorded time. */
  readonly hoursAgo: number;
  /** Texts of the payloads, and what stands in their place. */
  readonly replaced?: Readonly<Record<string, string>>;
  /** Of each context. Later ones are left out. */
  readonly entries?: number;
}

const recordedTimes = /(?<=UnixNano":")\d{13}|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}/g;

/** The payloads must be text. Returns the id of the conversation. */
export async function replay(ledger: LedgerClient, wanted: Replay): Promise<string> {
  const { prefix, hoursAgo, replaced } = wanted;
  const { head, contexts } = loadRecording(wanted);
  const shifted = shifterTo(Date.now() - hoursAgo * 3_600_000);
  const replacements = Object.entries({ '"otel/': `"${prefix}otel/`, ...replaced });
  const edited = (payload: Uint8Array): Uint8Array => {
    let text = new TextDecoder().decode(payload).replaceAll(recordedTimes, shifted);
    for (const [before, after] of replacements) text = text.replaceAll(before, after);
    return new TextEncoder().encode(text);
  };
  for (const [contextId, entries] of contexts) {
    const copies = entries.slice(0, wanted.entries).map(({ key, payload, metadata }) => ({
      key,
      payload: edited(payload),
      metadata: Object.fromEntries(clientMetadata(Object.entries(metadata))),
    }));
    await ledger.appendBatch(prefix + contextId, copies);
  }
  return prefix + head.context;
}

/** The first time that it gets becomes `startMs`, and all others keep their distance from it. */
function shifterTo(startMs: number): (time: string) => string {
  let shiftMs: number | undefined;
  return (time) => {
    const isIso = time.includes("T");
    const ms = isIso ? Date.parse(`${time}Z`) : Number(time);
    shiftMs ??= startMs - ms;
    return isIso ? new Date(ms + shiftMs).toISOString().slice(0, -1) : String(ms + shiftMs);
  };
}
