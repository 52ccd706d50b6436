import type { JSX } from "preact";
import type { ConversationSummary } from "../../src/client/conversations.ts";
import { plainLine } from "../markdown/plain-line.ts";
import { lazy } from "../shell/lazy.tsx";
import { parameter } from "../shell/router.ts";
import { Text } from "../shell/parts.tsx";
import { failureText } from "./failure-text.ts";

const MatchingSentence = lazy(async () => (await import("./matching-sentence.tsx")).MatchingSentence);

interface OutcomeProps {
  readonly of: ConversationSummary;
  readonly words: string;
}

/** The second line of a row: the matching sentence, what it waits for, its failure, or its last answer. */
export function Outcome({ of: summary, words }: OutcomeProps): JSX.Element {
  const { match, waitsFor, lastError, lastAnswer } = summary;
  const line = (kind: string, text: string): JSX.Element => (
    <p class={`row-outcome ${kind}`}>
      <Text of={text} />
    </p>
  );
  if (match !== undefined)
    return <MatchingSentence role={match.role} excerpt={match.excerpt} words={words} />;
  if (waitsFor !== "" && parameter("failed") === "") return line("outcome-waiting", `Waits for ${waitsFor}`);
  if (summary.failed) return line("outcome-failed", failureText(lastError));
  return line("", plainLine(lastAnswer, "assistant"));
}
