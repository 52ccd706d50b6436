/**
 * An erasure from its plan to its result, of a person or of one conversation.
 *
 * @module
 */

import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import type { ErasureReport } from "../../src/client/erasure-report.ts";
import { encodeUtf8, withoutControls } from "../../src/core/utf8.ts";
import { Remarks } from "../shell/lists.tsx";
import { useAction, useLoaded } from "../shell/loading.ts";
import { Problem, submitted, Text } from "../shell/parts.tsx";
import { pageLink } from "../shell/router.ts";
import { mayMonitor } from "../shell/server.ts";
import { extentText, pendingTexts, type Stay } from "./erasure-parts.tsx";
import { ErasurePlan } from "./erasure-plan.tsx";
import { ErasureResult } from "./erasure-result.tsx";
import {
  erase,
  type Outcome,
  type Plan,
  planErasure,
  reachesFurther,
  type Subject,
  titlesOf,
  withEarlier,
} from "./erasure.ts";

interface Props {
  readonly subject: Subject;
  /** The text that must be typed. */
  readonly confirmation: string;
  readonly onBegun?: () => void;
  /** Called after each attempt, complete or not. */
  readonly onEnded?: () => void;
}

const reasonBytesMax = 256;

export function ErasureForm(props: Props): JSX.Element {
  // No choice, tick or typed text passes from one subject to the next.
  return <Chosen key={JSON.stringify(props.subject)} {...props} />;
}

function Chosen(props: Props): JSX.Element {
  const [subject, choose] = useState(props.subject);
  return <Attempts key={JSON.stringify(subject)} {...props} subject={subject} onChosen={choose} />;
}

function Attempts(props: Props & { readonly onChosen: (subject: Subject) => void }): JSX.Element {
  const { subject, confirmation, onBegun, onEnded, onChosen } = props;
  const [ticked, setTicked] = useState<readonly Stay[]>([]);
  const [attempt, setAttempt] = useState(0);
  const [outcome, setOutcome] = useState<Outcome>();
  const [earlier, setEarlier] = useState<ErasureReport>();
  const { value: titles } = useLoaded((signal) => titlesOf(subject, signal), [attempt]);
  const action = useAction();
  const also = ticked.map(({ context }) => context);
  const { value: plan, problem } = useLoaded<Plan>(
    (signal) => planErasure(subject, also, signal),
    [ticked, attempt],
  );
  // The last plan stays while the next one loads, so a tick box keeps the focus.
  const shown = useRef(plan);
  shown.current = plan ?? shown.current;

  const planAgain = (): void => {
    setEarlier(outcome?.report ?? earlier);
    setOutcome(undefined);
    setAttempt(attempt + 1);
  };
  const onConfirmed = (reason: string): void =>
    action.run(async (signal) => {
      if (plan === undefined || reachesFurther(await planErasure(subject, also, signal), plan)) {
        planAgain();
        throw new Error("Nothing is erased yet, because the plan has grown. Read it again, and confirm.");
      }
      onBegun?.();
      setOutcome(withEarlier(await erase(subject, also, reason), earlier));
      onEnded?.();
    });

  if (outcome !== undefined) return <ErasureResult outcome={outcome} onRepeat={planAgain} />;
  if (shown.current === undefined)
    return problem === undefined ? (
      <p role="status">Planning…</p>
    ) : (
      <Problem text={problem} onRetry={planAgain} />
    );
  if (plan?.unrelatedUsers !== undefined && "conversationId" in subject)
    return (
      <p class="row">
        Users who may be unrelated have this id. Whose turns do you want to erase?
        {plan.unrelatedUsers.map((user) => (
          <button type="button" onClick={() => onChosen({ ...subject, user })}>
            <Text of={user} />
          </button>
        ))}
        <button type="button" onClick={() => onChosen({ ...subject, wholeTraces: true })}>
          Everybody's
        </button>
      </p>
    );
  const isEmpty = extentText(shown.current) === "";
  const isReady = plan !== undefined && plan.refusal === undefined;
  return (
    <fieldset class="erasing page" disabled={action.isBusy}>
      {earlier && (
        <Remarks
          name="Last attempt"
          tone="problem"
          texts={[...earlier.gaps, ...pendingTexts(earlier)].map((text) => `At the last attempt: ${text}`)}
        />
      )}
      <ErasurePlan
        titles={titles}
        plan={shown.current}
        isCurrent={plan !== undefined}
        ticked={ticked}
        onTicked={setTicked}
      />
      <Problem
        text={problem ?? plan?.refusal ?? action.problem}
        onRetry={problem === undefined ? undefined : planAgain}
      />
      {plan !== undefined && attempt > 0 && isEmpty && <NothingLeft plan={plan} earlier={earlier} />}
      {plan !== undefined && plan.gaps.length > 0 && (
        <p>
          <button type="button" onClick={planAgain}>
            Plan again
          </button>
        </p>
      )}
      {!isEmpty && (
        <Confirmation
          wanted={confirmation}
          isReady={isReady}
          isBusy={action.isBusy}
          onConfirmed={onConfirmed}
        />
      )}
    </fieldset>
  );
}

/** Tells what is still to do after an attempt, if a new plan has nothing to erase. */
function NothingLeft(props: {
  readonly plan: Plan;
  readonly earlier: ErasureReport | undefined;
}): JSX.Element {
  const nodes = props.earlier?.pending.map(({ node }) => node || "the server") ?? [];
  if (props.plan.gaps.length > 0)
    return (
      <p role="status" class="caution bad">
        Nothing more can be erased now. Remove the cause of each gap, and plan again.
      </p>
    );
  return (
    <p role="status" class={`caution ${nodes.length === 0 ? "good" : "warn"}`}>
      Nothing is left to erase.{" "}
      {nodes.length > 0 && (
        <>
          <Text
            of={`The erasure is recorded for ${nodes.join(", ")}, and needs no repetition: it is carried out once the cause above is removed.`}
          />{" "}
          {mayMonitor() && <a href={pageLink("health")}>Check Health</a>}
        </>
      )}
    </p>
  );
}

function Confirmation(props: {
  readonly wanted: string;
  readonly isReady: boolean;
  readonly isBusy: boolean;
  readonly onConfirmed: (reason: string) => void;
}): JSX.Element {
  const { wanted, isReady, isBusy, onConfirmed } = props;
  const [reason, setReason] = useState("");
  const [typed, setTyped] = useState("");
  const isTooLong = encodeUtf8(reason).length > reasonBytesMax;
  const mayErase = isReady && reason.trim() !== "" && !isTooLong && typable(typed) === typable(wanted);
  return (
    <form class="confirmation" onSubmit={submitted(() => mayErase && onConfirmed(reason.trim()))}>
      <div class="row">
        <label class="grow">
          Reason (required)
          <input
            required
            placeholder="Such as the number of the request"
            autocomplete="off"
            value={reason}
            onInput={({ currentTarget }) => setReason(currentTarget.value)}
          />
        </label>
        <label class="grow">
          <span>
            Type{" "}
            <strong>
              <Text of={typable(wanted)} />
            </strong>{" "}
            to confirm
          </span>
          <input
            required
            autocomplete="off"
            autocapitalize="off"
            value={typed}
            onInput={({ currentTarget }) => setTyped(currentTarget.value)}
          />
        </label>
        <button class="danger" disabled={!mayErase}>
          Erase for ever
        </button>
      </div>
      {isTooLong && <Problem text={`Shorten the reason to ${reasonBytesMax} bytes.`} />}
      <small aria-live="polite">
        {isBusy
          ? "Erasing…"
          : "It cannot be undone. Every reader sees the reason, and it stays: put nothing personal in it."}
      </small>
    </form>
  );
}

/** An id may have characters that no keyboard has. */
function typable(text: string): string {
  return withoutControls(text).replaceAll(/\s+/g, " ").trim();
}
