import type { ConversationSource } from "../../src/readers/conversation.ts";
import { useLoaded } from "../shell/loading.ts";
import { ledger } from "../shell/server.ts";

/** The traces of a chat's first turn may arrive while its page is open. */
const everyMs = 10_000;

/**
 * Returns the main contexts of a chat that is stored and traced, and undefined until the server has answered. It returns none for
 * any other conversation, for a stored member with a page of its own, and if the server cannot tell.
 */
export function useHalves(
  contextId: string,
  format: ConversationSource | undefined,
): readonly string[] | undefined {
  const { value, problem } = useLoaded(
    async (signal) => {
      if (format === undefined) return undefined;
      const ids = (await ledger.halves(contextId, { signal })).halves.map(({ id }) => id);
      return format === "otel" || ids.includes(contextId) ? ids : [];
    },
    [contextId, format],
    everyMs,
  );
  return value ?? (problem ? [] : undefined);
}
