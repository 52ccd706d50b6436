import type { ConversationSummary } from "../../src/client/conversations.ts";
import type { TranscriptState } from "../context/transcript.ts";
import { type Loaded, useLoaded } from "../shell/loading.ts";
import { ledger } from "../shell/server.ts";

const everyMs = 10_000;

/** Takes the list's line if the server cannot read the conversation whole, and drops that at once after an erasure. */
export function useSummary(
  id: string,
  state: TranscriptState | undefined,
): Loaded<ConversationSummary | undefined> {
  const needsLine = state !== undefined && state.summary === undefined && state.messages.length > 0;
  const listed = useLoaded(
    async (signal) => {
      if (!needsLine) return undefined;
      const { conversations } = await ledger.conversations({ prefix: id, byId: true, limit: 1, signal });
      return conversations.find((each) => each.id === id);
    },
    [id, needsLine, state?.erased],
    needsLine ? everyMs : undefined,
  );
  return needsLine ? listed : { value: state?.summary };
}
