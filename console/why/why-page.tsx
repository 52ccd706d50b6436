import type { JSX } from "preact";
import { readFailure } from "../../src/client/failure.ts";
import type { LinkedEntry, WhyResult } from "../../src/client/why.ts";
import { count } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Heading, Problem, Text } from "../shell/parts.tsx";
import { contextLink, entryLink, parameter, searchLink, whyLink } from "../shell/router.ts";
import { explain, ledger } from "../shell/server.ts";
import { ChainEvidence } from "./chain-evidence.tsx";
import { nameOf } from "./entry-card.tsx";
import { rowsOf } from "./layers.ts";
import { type Direction, linksOf } from "./layout.ts";
import { Picture } from "./picture.tsx";

/** Entries in each direction, with `?limit=1000`. */
const largeLimit = 1000;

interface Answers {
  readonly chosen: LinkedEntry;
  readonly walks: Readonly<Record<Direction, readonly LinkedEntry[]>>;
  readonly gaps: Readonly<Record<Direction, readonly string[]>>;
}

export function WhyPage({
  contextId,
  sequence,
}: {
  readonly contextId: string;
  readonly sequence: bigint;
}): JSX.Element {
  const isLarge = parameter("limit") === String(largeLimit);
  const isNamedOnly = parameter("links") === "named";
  const { value, problem } = useLoaded<Answers>(
    (signal) => ask(contextId, sequence, { isLarge, isNamedOnly }, signal),
    [contextId, sequence, isLarge, isNamedOnly],
  );
  return (
    <>
      <Heading title="Why">
        <p>
          <a href={entryLink(contextId, sequence)}>entry {count(sequence)}</a> of{" "}
          <a href={contextLink(contextId, sequence)}>
            <Text of={contextId} />
          </a>
        </p>
        <p class="at-end" role="status">
          {value
            ? `${amount(value, "causes")}, ${amount(value, "effects")}`
            : !problem && "Following the links…"}
        </p>
      </Heading>
      <p class="muted">
        A solid arrow is a cause that the author named, which need not be the true reason or the only one.{" "}
        {!isNamedOnly && "A dashed arrow is inferred from the conversation or trace. "}
        Effects that were erased, or that you may not read, are not listed. This page shows the server's
        answer; to check named causes, save the evidence below.{" "}
        <a href={whyLink(contextId, sequence) + (isNamedOnly ? "" : "?links=named")}>
          {isNamedOnly ? "Show inferred links too" : "Show only named causes"}
        </a>
      </p>
      <Problem text={problem} />
      {value && (
        <>
          <Gaps answers={value} isLarge={isLarge} />
          <Picture walks={value.walks} />
          <p class="muted why-help">
            Arrows lead from cause to effect. Choose a card to see all its causes and effects.{" "}
            <span class="wide">
              Keys: ↑ to a cause, ↓ to an effect, ← → through all cards, Home back, Enter to choose.
            </span>
          </p>
          {value.chosen.state === "stored" && <ChainEvidence entry={value.chosen} />}
        </>
      )}
    </>
  );
}

async function ask(
  context: string,
  sequence: bigint,
  { isLarge, isNamedOnly }: { readonly isLarge: boolean; readonly isNamedOnly: boolean },
  signal: AbortSignal,
): Promise<Answers> {
  const options = {
    signal,
    inferred: !isNamedOnly,
    ...(isLarge ? { limit: largeLimit, depth: largeLimit } : {}),
  };
  const causes = await ledger.why({ context, sequence }, options);
  const [chosen] = causes.entries;
  if (chosen === undefined) throw new Error("The server's answer has no entry.");
  // Effects need the search index, and causes are worth showing without it.
  const effects = await ledger
    .why(chosen, { ...options, effects: true })
    .catch((error: unknown): Pick<WhyResult, "entries" | "gaps"> => {
      if (signal.aborted || readFailure(error).reason === "CAUSE_DIFFERS") throw error;
      return { entries: [{ ...chosen, links: [], inferred: [], more: false }], gaps: [explain(error)] };
    });
  // An answer that cannot be drawn fails here, where the page shows the failure.
  for (const { entries } of [causes, effects]) rowsOf(entries.map(linksOf), 1);
  return {
    chosen,
    walks: { causes: causes.entries, effects: effects.entries },
    gaps: { causes: causes.gaps, effects: effects.gaps },
  };
}

function amount({ chosen, walks, gaps }: Answers, direction: Direction): string {
  if (direction === "causes" && chosen.state !== "stored") return "causes unknown";
  const found = walks[direction].length - 1;
  const words = `${found === 0 ? "no" : count(found)} ${found === 1 ? direction.slice(0, -1) : direction}`;
  return gaps[direction].length === 0 ? words : `${words} (incomplete)`;
}

function Gaps({
  answers,
  isLarge,
}: {
  readonly answers: Answers;
  readonly isLarge: boolean;
}): JSX.Element | null {
  const { chosen, walks, gaps } = answers;
  const lines = [
    ...gaps.causes.map((gap) => `Causes may be missing: ${gap}.`),
    ...gaps.effects.map((gap) => `Effects may be missing: ${gap}.`),
  ];
  if (lines.length === 0) return null;
  const isCutOff = [...walks.causes, ...walks.effects].some(({ more }) => more);
  return (
    <section class="why-gaps warn" aria-label="Gaps">
      {lines.map((line) => (
        <p>
          <Text of={line} />
        </p>
      ))}
      {isCutOff && (
        <p class="heading">
          <span>Choose a card that is marked “more” to continue there.</span>
          {!isLarge && (
            <a
              href={`${whyLink(chosen.context, chosen.sequence)}?limit=${largeLimit}${parameter("links") === "named" ? "&links=named" : ""}`}
            >
              Show up to {count(largeLimit)} each way
            </a>
          )}
          {walks.effects[0]?.more && (
            <a href={searchLink({ cause: nameOf(chosen) })}>Search for all direct effects</a>
          )}
        </p>
      )}
    </section>
  );
}
