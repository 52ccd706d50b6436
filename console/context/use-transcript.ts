import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { pause } from "../../src/client/pause.ts";
import type { ConversationSource } from "../../src/readers/conversation.ts";
import { isFormatted } from "../conversation/turn.tsx";
import { loadParser } from "../markdown/markdown.tsx";
import { explain, ledger, readView } from "../shell/server.ts";
import type { Feed } from "./feed.ts";
import { readEntries } from "./read-entries.ts";
import type { Get } from "./stretch.ts";
import { Transcript, type TranscriptState } from "./transcript.ts";
import { useLifetime, type Wanted } from "./use-feed.ts";

export interface LoadedTranscript {
  readonly state: TranscriptState | undefined;
  /** Of the entry that the address names. */
  readonly payload?: Uint8Array | undefined;
  readonly problem: string;
}

const everyMs = 200;
const bound = { entries: 50_000, bytes: 64 * 2 ** 20 };

/** Follows the conversation while a format is given. Another feed means a jump, after which the page opens anew. */
export function useTranscript(
  wanted: Wanted,
  format: ConversationSource | undefined,
  feed: Feed,
): LoadedTranscript {
  const { contextId, key } = wanted;
  const [outcome, setOutcome] = useState<Omit<LoadedTranscript, "state"> & { readonly of: AbortSignal }>();
  const signal = useLifetime([contextId, format, key]);
  // The transcript outlasts the feed, which changes with every jump and search.
  const kept = useMemo(() => {
    const transcript =
      format &&
      new Transcript({
        contextId,
        source: format,
        read: (question) => readView(contextId, { ...question, key }, signal),
        get: (range) => ledger.get(contextId, { ...range, signal }),
        bound,
        nowMs: () => performance.now(),
      });
    return { transcript, work: Promise.resolve() };
  }, [signal]);
  const { transcript } = kept;
  const stop = useLifetime([signal, feed]);
  useLayoutEffect(() => {
    if (!transcript) return;
    const follow = async (): Promise<void> => {
      await transcript.update(true);
      // Before the first view, so that the messages do not move under the reader.
      if (transcript.state.peek()?.messages.some(isFormatted)) await loadParser().catch(() => {});
      setOutcome({ of: stop, problem: "", payload: await payloadAt(wanted, transcript.state.peek(), stop) });
      for (;;) {
        await pause(everyMs, stop);
        if (!document.hidden) await transcript.update();
      }
    };
    kept.work = kept.work.then(follow).catch((error: unknown) => {
      if (!stop.aborted) setOutcome({ of: stop, problem: explain(error) });
    });
  }, [stop]);
  if (outcome?.of !== stop) return { state: undefined, problem: "" };
  return { ...outcome, state: transcript?.state.value };
}

/** An address may name any context as the trace, so only a member that the caller may read is asked. */
async function payloadAt(
  { contextId, trace, at }: Wanted,
  state: TranscriptState | undefined,
  signal: AbortSignal,
): Promise<Uint8Array | undefined> {
  const isReadable =
    trace === "" || state?.members.some((each) => each.contextId === trace && !each.isWithheld);
  if (at === undefined || !isReadable) return undefined;
  const get: Get = (range) => ledger.get(trace || contextId, { ...range, signal });
  return (await Array.fromAsync(readEntries(get, [at])))[0]?.payload;
}
