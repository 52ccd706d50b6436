import type { JSX } from "preact";
import type { ConversationSummary } from "../../src/client/conversations.ts";
import { spendNote } from "../../src/core/money.ts";
import { costText } from "./cost-text.ts";

/** A cost. On hover it says what is estimated, and how many calls have no price. */
export function Money({ of: spend }: { readonly of: ConversationSummary["spend"] }): JSX.Element {
  return (
    <span class={spend?.total === undefined ? "muted" : ""} title={spendNote(spend)}>
      {costText(spend)}
    </span>
  );
}
