import type { Metric } from "../data.ts";

/**
 * One sentence of Markdown for a metric in which this version is behind the earlier release. The page shows it only while the
 * median is worse by more than a tenth. Run `--render` after a change.
 */
export const lossExplanations: Partial<Record<Metric, string>> = {
  agentTotal500: "This is a single sample. A repetition on the same day gave a ratio of 0.87.",
  spanCpuRate:
    "It was lower in each round. A repetition gave a ratio of 0.93, and one without the settings of the garbage collector 0.90. Builds from between the releases suggest that most of that smaller loss comes from reading more of each span: counts of tokens in any spelling, and texts that would not be shown. The collector's threads also work more. Why this run lost more is not known.",
  firstUsage:
    "The first report after a start or an erasure also builds the parts that later reports use again. The second report pays that back.",
  emptyStart:
    "On Linux with 4 GiB or more, `serve` executes itself once more to set up the garbage collector, which takes about 25 ms.",
};
