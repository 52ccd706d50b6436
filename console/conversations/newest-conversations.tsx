import type { JSX } from "preact";
import { useLoaded } from "../shell/loading.ts";
import { conversationsLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { ConversationTable } from "./conversation-table.tsx";

const shownMax = 3;
const everyMs = 30_000;

/** Shows nothing without conversations, and leaves it to the full list to report a failure. */
export function NewestConversations({ prefix }: { readonly prefix: string }): JSX.Element | null {
  const { value } = useLoaded(
    (signal) => ledger.conversations({ prefix, limit: shownMax, pagesMax: 3, signal }),
    [prefix],
    everyMs,
  );
  const shown = value?.conversations ?? [];
  return shown.length > 0 ? (
    <section class="page newest-conversations">
      <div class="heading">
        <h2>Newest conversations</h2>
        <a href={conversationsLink({ prefix })}>All conversations</a>
      </div>
      <ConversationTable of={shown} query={{ prefix }} />
    </section>
  ) : null;
}
