/**
 * Finds the spans of a conversation that have the words of other people, by the rules of an erasure of those people.
 *
 * @module
 */

import type { ConversationPort } from "../../readers/conversation.ts";
import { sequencesOf } from "../../readers/formats/otel/trace-reader.ts";
import type { Span } from "../../readers/formats/otel/trace.ts";
import { PersonsWords } from "../erasure/shared-ids/persons-words.ts";
import { type Texts, textsOfTurns } from "../erasure/shared-ids/turn-texts.ts";
import type { Turn, TurnsByPart } from "../erasure/shared-ids/turns.ts";

const none: ReadonlySet<string> = new Set();

/**
 * Returns those of `own` that have a question or an answer of `others`, also in doubt. People write the same by chance, but only a
 * span that is `certain` to be the conversation's shows that its user has.
 */
export async function spansQuoting(
  port: ConversationPort,
  own: readonly Span[],
  others: readonly Span[],
  certain: ReadonlySet<Span>,
): Promise<Span[]> {
  if (others.length === 0) return [];
  const spans = new Map(own.map((span) => [turnOf(span), span]));
  async function* ownTexts(): AsyncGenerator<[Turn, Texts], void> {
    for await (const [turn, texts] of textsOfTurns(port, byPart(spans.keys()))) {
      const span = spans.get(turn) as Span;
      const questions = certain.has(span) ? texts.questions : none;
      // The output of another step may be a list of tickets that it has loaded.
      const answers = certain.has(span) && span.kind === "llm" ? texts.answers : none;
      yield [turn, { ...texts, questions, answers }];
    }
  }
  const said = new Set<string>();
  for await (const [, { questions, answers }] of ownTexts())
    for (const wording of questions.union(answers)) said.add(wording);
  const words = new PersonsWords(false);
  for await (const [turn, texts] of textsOfTurns(port, byPart(others.map(turnOf)))) {
    const [questions, answers] = [texts.questions.difference(said), texts.answers.difference(said)];
    words.add({ ...texts, questions, answers, all: none }, turn);
  }
  if (words.isEmpty) return [];
  const findings = await words.compare(port, byPart(spans.keys()), ownTexts());
  return [...findings].flatMap(([turn, finding]) =>
    words.verdictOf(finding) === "spared" ? [] : (spans.get(turn) ?? []),
  );
}

function byPart(turns: Iterable<Turn>): TurnsByPart {
  const byContext = Map.groupBy(turns, ({ contextId }) => contextId);
  return new Map(Array.from(byContext, ([contextId, own]) => [{ contextId, role: "trace" }, own]));
}

/** A file discloses spans one by one, so each is compared as a turn of its own. Its owner is known, whether it names one or not. */
function turnOf(span: Span): Turn {
  const { contextId, user = "", startNs, endNs } = span;
  const sequences = [span, ...span.logs].flatMap(sequencesOf);
  return { contextId, user, sequences, startNs, endNs, responseIds: [] };
}
