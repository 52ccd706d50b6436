import type { JSX } from "preact";
import { serverUrl } from "../shell/server.ts";
import {
  filtersSteps,
  isAboutSpans,
  isField,
  type Question,
  selectionParameters,
  valueOf,
} from "./question.ts";

const stepColumns = ["conversation", "user", "kind", "status", "tool", "model", "total_tokens", "error"];
const spanColumns = ["service", "name", "status", "duration_ms", "model", "total_tokens", "conversation"];

/** Plain links: the browser streams the answer to a file, and sends the cookie. */
export function Downloads({ question }: { readonly question: Question }): JSX.Element {
  const link = (more: Readonly<Record<string, string>>): string =>
    `${serverUrl}/v1/entries?${new URLSearchParams([...selectionParameters(question), ...Object.entries(more)]).toString()}`;
  return (
    <div class="chips" role="group" aria-label="Download all matching entries">
      <span class="muted">Download all</span>
      <a class="button" download="entries.jsonl" href={link({ format: "jsonl" })}>
        JSON Lines
      </a>
      <a class="button" download="entries.csv" href={link({ format: "csv", columns: columnsOf(question) })}>
        CSV
      </a>
    </div>
  );
}

/** The fields that a question names get columns of their own. */
function columnsOf(question: Question): string {
  const named = [...question.keys(), ...["time", "group_by", "sum"].map((name) => valueOf(question, name))];
  const columns = new Set([
    ...["context", "sequence", "time", "key", "by"],
    ...(isAboutSpans(question) ? spanColumns.map((name) => `span.${name}`) : []),
    ...(filtersSteps(question) ? stepColumns.map((name) => `step.${name}`) : []),
    // Commas separate the columns.
    ...named.filter((name) => isField(name) && !name.includes(",")),
    ...["payload", "metadata"],
  ]);
  return [...columns].join(",");
}
