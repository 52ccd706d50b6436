import type { TrialOptions, TrialResult } from "./trial.ts";

const problemsShownMax = 10;

/** Returns the counts of a trial, and its first problems. */
export function report(
  { fault, servers, isControl }: TrialOptions,
  { rounds, history, findings, problems }: TrialResult,
): string {
  const { appends, reads, watches, checkpoints, proofs, failures, order } = history;
  const name = isControl && fault.control ? `${fault.name} without ${fault.control.without}` : fault.name;
  const counts = [
    `${appends.flatMap(({ payloads, answers }) => (answers.length > 0 ? payloads : [])).length} entries acknowledged`,
    `${reads.length} read back`,
    `${watches.flatMap(({ entries }) => entries).length} watched`,
    `${order?.entries.length ?? 0} followed in the order`,
    `${checkpoints.length} checkpoints`,
    `${proofs.length} proofs`,
  ];
  return [
    `${problems.length === 0 ? "ok" : "FAILED"} ${name}: ${rounds} rounds, ${servers} servers`,
    counts.join(", "),
    `failed calls: ${tally(failures.map(({ reason }) => reason))}`,
    `errors found: ${tally(findings.map(({ kind }) => kind))}`,
    ...problems.slice(0, problemsShownMax),
  ].join("\n  ");
}

function tally(names: readonly string[]): string {
  return (
    [...Map.groupBy(names, (name) => name)].map(([name, { length }]) => `${length} ${name}`).join(", ") || "0"
  );
}
