import type { JSX } from "preact";
import type { Outcomes } from "../../src/client/usage.ts";
import { finishExplanation, finishLabel } from "../../src/core/finish-text.ts";
import { count } from "../shell/format.ts";
import { listLink } from "./links.ts";

const endings = [
  ["length", "cutAnswers"],
  ["filtered", "filteredAnswers"],
  ["refused", "refusedAnswers"],
  ["empty", "emptyAnswers"],
] as const;

interface EndingsProps {
  readonly of: Outcomes | undefined;
  /** Of the turns that `of` counts. */
  readonly label?: string;
}

/** The numbers of cut, filtered, refused and empty answers, each a link to their conversations. */
export function Endings({ of: outcomes, label }: EndingsProps): JSX.Element | null {
  const found = endings
    .map(([finish, field]) => ({ finish, answers: outcomes?.[field] ?? 0 }))
    .filter(({ answers }) => answers > 0);
  if (found.length === 0) return null;
  return (
    <p class="endings">
      <span class="muted">Answers</span>
      {found.map(({ finish, answers }) => (
        <a class="badge warn" href={listLink({ label, finish })} title={finishExplanation(finish)}>
          {count(answers)} {finishLabel(finish)}
        </a>
      ))}
    </p>
  );
}
