import type { JSX } from "preact";
import type { ConversationSummary } from "../../src/client/conversations.ts";
import { moneyText, spendNote } from "../../src/core/money.ts";

/** A cost. On hover it says what is estimated, and how many calls have no price. */
export function Money({ of: spend }: { readonly of: ConversationSummary["spend"] }): JSX.Element {
  const isKnown = spend?.total !== undefined;
  return (
    <span class={isKnown ? "" : "muted"} title={spendNote(spend)}>
      {isKnown ? moneyText(spend) : "–"}
    </span>
  );
}
