import type { JSX } from "preact";
import type { ConversationSummary } from "../../src/client/conversations.ts";
import { costNote, costText } from "./cost-text.ts";

/** A cost. On hover it says what is estimated, and why calls are lacking. */
export function Money({ of: spend }: { readonly of: ConversationSummary["spend"] }): JSX.Element {
  return (
    <span class={spend?.total === undefined ? "muted" : ""} title={costNote(spend)}>
      {costText(spend)}
    </span>
  );
}
