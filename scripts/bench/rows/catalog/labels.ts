/**
 * The cost of a label: the same question with a filter by release, and with a comparison of the releases, against the plain one.
 *
 * @module
 */

import type { Line } from "../../line.ts";
import { alternate } from "../../measure/alternate.ts";
import { type FilledMonth, startOn } from "./filled-month.ts";
import { ask, labelQuestions } from "./questions.ts";

export async function* labelLines(month: FilledMonth): AsyncGenerator<Line> {
  await using ledger = await startOn(month);
  for (const { plain, withLabel } of labelQuestions)
    for (const question of withLabel) {
      const { ours, theirs, ratio } = await alternate(
        month.bench.rounds,
        () => ask(ledger, month, question),
        () => ask(ledger, month, plain),
      );
      yield {
        what: `CPU among ${month.conversations.toLocaleString("en")}, warm: ${question.what}`,
        ours: { value: ours, unit: "ms" },
        against: { name: "without a label", value: theirs, unit: "ms" },
        bar: { score: { value: ratio, unit: "x" }, better: "less", atLeast: 1.5, aim: 1.1 },
      };
    }
}
