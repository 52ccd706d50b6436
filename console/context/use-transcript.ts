import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { pause } from "../../src/client/pause.ts";
import { clientPort } from "../../src/readers/client-port.ts";
import type { ConversationSource } from "../../src/readers/conversation.ts";
import { readLimits } from "../../src/readers/formats/conversation-reader.ts";
import { readerOf } from "../../src/readers/formats/recognise.ts";
import { hasMarkdown, loadParser } from "../markdown/markdown.tsx";
import { explain, ledger } from "../shell/server.ts";
import type { Feed } from "./feed.ts";
import { TracedTranscript } from "./traced-transcript.ts";
import { Transcript, type TranscriptState } from "./transcript.ts";
import { useLifetime } from "./use-feed.ts";
import { useHalves } from "./use-halves.ts";

export interface LoadedTranscript {
  readonly state: TranscriptState | undefined;
  readonly problem: string;
}

const everyMs = 200;
const bound = { entries: readLimits.entries / 2, bytes: readLimits.bytes / 2 };

/** Reads the conversation while a format is given. The feed says how far the context goes. */
export function useTranscript(
  contextId: string,
  format: ConversationSource | undefined,
  feed: Feed,
): LoadedTranscript {
  const [outcome, setOutcome] = useState<{ readonly of: AbortSignal; readonly problem: string }>();
  const halves = useHalves(contextId, format);
  const signal = useLifetime([contextId, format, JSON.stringify(halves)]);
  // The transcript outlasts the feed, which changes with every jump and search.
  const kept = useMemo(() => {
    const transcript = format && halves && transcriptOf(contextId, format, halves, signal);
    return { transcript, work: Promise.resolve() };
  }, [signal]);
  const { transcript } = kept;
  const { isOpen } = feed.state.value;
  const stop = useLifetime([signal, feed, isOpen]);
  useLayoutEffect(() => {
    if (!transcript || !isOpen) return;
    const follow = async (): Promise<void> => {
      await transcript.update(feed.state.peek().latest, true);
      // Before the first view, so that the messages do not move under the reader.
      if (needsParser(transcript.state.peek())) await loadParser().catch(() => {});
      setOutcome({ of: stop, problem: "" });
      for (;;) {
        await pause(everyMs, stop);
        if (!document.hidden) await transcript.update(feed.state.peek().latest);
      }
    };
    kept.work = kept.work.then(follow).catch((error: unknown) => {
      if (!stop.aborted) setOutcome({ of: stop, problem: explain(error) });
    });
  }, [stop]);
  if (outcome?.of !== stop) return { state: undefined, problem: "" };
  return { state: transcript?.state.value, problem: outcome.problem };
}

function transcriptOf(
  contextId: string,
  format: ConversationSource,
  halves: readonly string[],
  signal: AbortSignal,
): Transcript | TracedTranscript {
  if (format === "otel" || halves.length > 0)
    return new TracedTranscript(contextId, clientPort(ledger, { signal }), halves);
  return new Transcript({
    get: (range) => ledger.get(contextId, { ...range, signal }),
    openReader: () => readerOf(format),
    bound,
  });
}

function needsParser(state: TranscriptState | undefined): boolean {
  const messages = state?.conversation.messages ?? [];
  return messages.some(({ parts }) => parts.some((part) => part.kind === "text" && hasMarkdown(part.text)));
}
