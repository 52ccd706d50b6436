import { by, metricLines, type Sample } from "../../system/exposition.ts";
import type { Outcome } from "./ask-witness.ts";

export interface CosigningReading {
  readonly size: number;
  readonly seconds: number;
  readonly isStopped: boolean;
  /** Of the last round. */
  readonly outcomes: readonly (readonly [witness: string, kind: Outcome["kind"]])[];
}

export function cosigningLines({ size, seconds, isStopped, outcomes }: CosigningReading): string {
  const having = (...kinds: Outcome["kind"][]): Sample[] =>
    by(
      "witness",
      outcomes.map(([name, kind]) => [name, Number(kinds.includes(kind))]),
    );
  return metricLines({
    signing_stopped: [
      "1 if no new state is signed because a witness has proven another history.",
      Number(isStopped),
    ],
    cosigned_size: ["Leaves of the newest checkpoint of the log of logs that meets the quorum.", size],
    cosigned_timestamp_seconds: ["The oldest time among the cosignatures of that checkpoint.", seconds],
    witness_cosigned: ["1 if the witness has cosigned in the last round.", having("cosigned")],
    witness_refused: [
      "1 if it has refused, and asking again will not help.",
      having("refused", "forked", "ahead"),
    ],
  });
}

export function contextRoundLines(cosigned: number, leavesBehind: number): string {
  return metricLines({
    cosigned_contexts_total: ["Checkpoints of contexts that the quorum has cosigned in rounds.", cosigned],
    cosigned_contexts_backlog: [
      "Leaves of the log of logs that the last round has left for the next.",
      leavesBehind,
    ],
  });
}

export function stampLines(stampedMs: number): string {
  return metricLines({
    stamped_timestamp_seconds: ["When the newest trusted time was stored.", stampedMs / 1000],
  });
}

export function witnessLines(answers: ReadonlyMap<string, number>): string {
  return metricLines({
    witness_answers_total: ["Answers of this witness to add-checkpoint.", by("status", answers)],
  });
}
