import type { ServiceImpl } from "@connectrpc/connect";
import type { ConversationService } from "../gen/converge/ledger/v1/conversations_pb.ts";
import type { ScanPool } from "../search/scan/scan-pool.ts";
import { passOf } from "./guard.ts";

/** converge.ledger.v1.ConversationService over the ledger of each caller. The readers are loaded with the first call. */
export function createConversationService(pool: ScanPool): ServiceImpl<typeof ConversationService> {
  return {
    async listConversations(request, context) {
      const { listConversations } = await import("../conversations/list.ts");
      const { ledger, caller } = passOf(context);
      return await listConversations({ pool, ledger, holder: caller, signal: context.signal }, request);
    },

    async *readConversation({ contextId }, context) {
      const { streamConversation } = await import("../conversations/scan-reader.ts");
      const { ledger, caller } = passOf(context);
      yield* streamConversation({ pool, ledger, holder: caller, signal: context.signal }, contextId);
    },
  };
}
