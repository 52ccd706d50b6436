/**
 * Spans, and questions about a month of conversations.
 *
 * @module
 */

import { deepStrictEqual } from "node:assert";
import { createLedgerClient } from "../../../../src/client/index.ts";
import { cpuMsPerCall } from "../../measure/cpu-per-call.ts";
import { againstPostgres } from "../../rows/catalog/against-postgres.ts";
import { filledMonth, startOn } from "../../rows/catalog/filled-month.ts";
import { listedRows } from "../../rows/catalog/first-screen.ts";
import { askedUser, chatsOf, type Month } from "../../rows/catalog/month.ts";
import { tokensOf } from "../../rows/catalog/questions.ts";
import { spanRounds } from "../../rows/phoenix-spans.ts";
import { comparedQuestions } from "../../rows/phoenix.ts";
import { type Question, questions } from "../../rows/phoenix/questions.ts";
import { phoenixConversationsMax } from "../../rows/phoenix/traced-month.ts";
import type { Bench } from "../../run/bench.ts";
import type { Recorder } from "../recorder.ts";

export async function measureSpans(bench: Bench, recorder: Recorder): Promise<void> {
  for (const [ours, theirs] of await spanRounds(bench)) {
    recorder.add("ledger", ours);
    recorder.add("phoenix", theirs);
  }
}

export async function measureQuestions(bench: Bench, recorder: Recorder): Promise<void> {
  const tracedConversations = Math.min(phoenixConversationsMax, bench.catalog.conversations);
  recorder.add("ledger", { tracedConversations });
  for await (const [{ name }, { pairs }] of comparedQuestions(bench, tracedConversations))
    for (const [ours, theirs] of pairs) {
      recorder.add("ledger", { [`${name}Question`]: ours });
      recorder.add("phoenix", { [`${name}Question`]: theirs });
    }
}

/** Asks the ledger alone, with the whole month. */
export async function measureMonth(bench: Bench, recorder: Recorder): Promise<void> {
  const month = await filledMonth(bench, "current", bench.catalog.conversations);
  recorder.add("ledger", { monthConversations: month.conversations });
  const answers = trueAnswers(month);
  await using ledger = await startOn(month);
  const client = createLedgerClient({ url: ledger.url });
  for (const { name, askLedger } of questions.filter((question) => question.name in answers)) {
    const ask = async (): Promise<void> =>
      deepStrictEqual(await askLedger(client, month.todayMs), answers[name]);
    // A warm-up.
    await cpuMsPerCall(ledger.pid, ask);
    for (let round = 0; round < bench.rounds; round++)
      recorder.add("ledger", { [`${name}InMonth`]: await cpuMsPerCall(ledger.pid, ask) });
  }
}

export async function measureMonthSum(bench: Bench, recorder: Recorder): Promise<void> {
  const { pairs } = await againstPostgres(await filledMonth(bench, "current", bench.catalog.conversations));
  for (const [ours, theirs] of pairs) {
    recorder.add("ledger", { monthSum: ours });
    recorder.add("postgres", { monthSum: theirs });
  }
}

/** The month's models have no prices, so it has no ranking by cost. */
function trueAnswers(month: Month): Partial<Record<Question["name"], unknown>> {
  const names: string[] = [];
  let tokens = 0;
  for (const { name, user, turns } of chatsOf(month)) {
    if (user === askedUser) names.push(name);
    for (const step of turns.flat()) tokens += tokensOf(step);
  }
  return { list: listedRows, user: names.toSorted(), tokens };
}
