/**
 * The plan of an erasure: what goes, what stays unless it is ticked, and who else is affected.
 *
 * @module
 */

import type { JSX } from "preact";
import type { PlannedConversation, PlannedPart } from "../../src/client/erasure-report.ts";
import { withoutUserTexts } from "../../src/answers/erasure/without-user-text.ts";
import { counted } from "../shell/format.ts";
import { Remarks, ShortList } from "../shell/lists.tsx";
import { Text } from "../shell/parts.tsx";
import { contextLink } from "../shell/router.ts";
import { extentText, Place, reasonOf, recordsText, type Stay } from "./erasure-parts.tsx";
import type { Plan } from "./erasure.ts";

interface Props {
  readonly plan: Plan;
  /** Of conversations, by their ids. */
  readonly titles: ReadonlyMap<string, string> | undefined;
  /** False while the plan for the ticks is on its way. */
  readonly isCurrent: boolean;
  readonly ticked: readonly Stay[];
  readonly onTicked: (ticked: readonly Stay[]) => void;
}

export function ErasurePlan(props: Props): JSX.Element {
  const { plan, titles, ticked } = props;
  const byContext = new Map([...plan.stays, ...ticked].map((stay) => [stay.context, stay]));
  const stays = [...byContext.values()].sort((a, b) => (a.context < b.context ? -1 : 1));
  const spared = plan.conversations.reduce((sum, { sparedTurns }) => sum + sparedTurns, 0);
  return (
    <>
      {plan.otherUsers.length > 0 && (
        <Caution text="Messages of these people are erased too:" names={plan.otherUsers} />
      )}
      <div class="sides">
        <section>
          <h3>Will be erased: {extentText(plan) || "nothing"}</h3>
          <ShortList
            name="Conversations to erase"
            items={[...Map.groupBy(plan.conversations, ({ chat }) => chat)]}
          >
            {([chat, halves]) => <Place context={chat} title={titles?.get(chat)} note={chatText(halves)} />}
          </ShortList>
          <ShortList name="Other data to erase" items={plan.otherParts}>
            {(part) => <Place context={part.context} note={partsText([part])} />}
          </ShortList>
        </section>
        <section>
          <h3>{stays.length === 0 ? "Stays" : "Stays, unless you tick it"}</h3>
          {spared > 0 && (
            <p>
              {counted(spared, "turn")} of other people with this id {spared === 1 ? "stays" : "stay"}.
            </p>
          )}
          {stays.length + spared === 0 && <p class="muted">Nothing related was found.</p>}
          <ShortList name="Stays" items={stays}>
            {(stay) => <TickBox {...props} stay={stay} />}
          </ShortList>
          <Remarks name="Limits" tone="muted" texts={[...withoutUserTexts(plan), ...plan.notices]} />
        </section>
      </div>
      {plan.applications.length > 1 && (
        <Caution
          text={`This erases the id in ${plan.applications.length} applications, where it may be different people:`}
          names={plan.applications.map((prefix) => prefix || "(no folder)")}
        />
      )}
      <Remarks name="Gaps in the plan" tone="problem" texts={plan.gaps} />
    </>
  );
}

function TickBox({ plan, isCurrent, ticked, onTicked, stay }: Props & { readonly stay: Stay }): JSX.Element {
  const others = ticked.filter(({ context }) => context !== stay.context);
  const isTicked = others.length < ticked.length;
  return (
    <div class="tick">
      <label>
        <input
          type="checkbox"
          checked={isTicked}
          onChange={() => onTicked(isTicked ? others : [...others, stay])}
        />
        <span>
          <Text of={stay.context} />
          <small>
            <Text of={reasonOf(stay)} />
          </small>
          <small class="effect" aria-live="polite">
            {isTicked && <Text of={isCurrent ? effectText(plan, stay) : "Planning…"} />}
          </small>
        </span>
      </label>
      <a href={contextLink(stay.context)} target="_blank" onClick={(event) => event.stopPropagation()}>
        Look<span class="unseen"> in a new tab</span>
      </a>
    </div>
  );
}

function Caution({ text, names }: { readonly text: string; readonly names: readonly string[] }): JSX.Element {
  return (
    <p class="caution warn" role="alert">
      {text}{" "}
      <strong>
        <Text of={names.join(", ")} />
      </strong>
    </p>
  );
}

function effectText({ conversations, otherParts }: Plan, { context }: Stay): string {
  const own = otherParts.filter((part) => part.context === context);
  if (own.length > 0) return `Erases ${partsText(own)}.`;
  const owner = conversations.find(({ parts }) =>
    parts.some((part) => part.context === context && part.whole),
  );
  if (owner === undefined) return "It is no longer in the plan, and is left as it is.";
  return `Erases that whole conversation: ${chatText(conversations.filter(({ chat }) => chat === owner.chat))}.`;
}

/** Takes parts of one context. */
function partsText(parts: readonly PlannedPart[]): string {
  const whole = parts.find((part) => part.whole);
  if (whole === undefined) return `${recordsText(parts)} with this id; the others stay`;
  const all = `all of it (${recordsText([whole])})`;
  if (whole.sharedWith.length > 0) return `${all}, also what belongs to ${whole.sharedWith.join(", ")}`;
  return whole.role === "chosen" ? `${all}, also anything that others have there` : all;
}

function chatText(halves: readonly PlannedConversation[]): string {
  const parts = halves.flatMap((half) => half.parts);
  if (parts.length > 0 && parts.every(({ alreadyErased }) => alreadyErased)) return "already erased";
  const traces = parts.filter(({ role }) => role === "trace").length;
  const users = [...new Set(halves.flatMap(({ otherUsers }) => otherUsers))];
  const facts = [recordsText(parts)];
  if (traces > 0) facts.push(`with ${counted(traces, "trace")}`);
  if (users.length > 0) facts.push(`with messages of ${users.join(", ")}`);
  return facts.join(", ");
}
