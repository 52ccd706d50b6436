import type { Metric } from "../data.ts";

/**
 * One sentence of Markdown for a metric in which this version is behind the earlier release. The page shows it only while the
 * median is worse by more than a tenth. Run `--render` after a change.
 */
export const lossExplanations: Partial<Record<Metric, string>> = {
  costQuestion:
    "Every row is priced from the steps that the usage report would select, so that the two agree. That selection explains about a third of the loss; the rest is not known.",
  firstUsage:
    "Each step passes the filters that the report shares with the list, and the tests for calls that count elsewhere. A repetition gave a ratio of 1.22.",
  tokensInMonth: "A repetition gave a ratio of 1.26. The cause is not known.",
  monthSum: "A repetition gave a ratio of 0.85.",
};
