import type { Metric } from "../data.ts";

/**
 * One sentence of Markdown for a metric in which this version is behind the earlier release. The page shows it only while the
 * median is worse by more than a tenth. Run `--render` after a change.
 */
export const lossExplanations: Partial<Record<Metric, string>> = {
  agentTotal500: "This is a single sample. A repetition on the same day gave a ratio of 0.87.",
  spanCpuRate:
    "A repetition gave a ratio of 0.93, probably from reading more of each span. Why this run lost more is not known.",
  firstUsage:
    "The first report after a start or an erasure also builds the parts that later reports use again. The second report pays that back.",
  emptyStart:
    "On Linux with 4 GiB or more, `serve` executes itself once more to set up the garbage collector, which takes about 25 ms.",
};
