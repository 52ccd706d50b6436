import type { JSX } from "preact";
import { type RemoteFile, useDownload } from "../shell/download.tsx";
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

export function Downloads({ question }: { readonly question: Question }): JSX.Element {
  const { linkTo, outcome } = useDownload();
  const fileOf = (name: string, more: Readonly<Record<string, string>>): RemoteFile => {
    const query = new URLSearchParams([...selectionParameters(question), ...Object.entries(more)]);
    return { name, url: `${serverUrl}/v1/entries?${query}`, hasLines: true };
  };
  // CSV has no place to name a gap.
  const withGaps = fileOf("entries-incomplete.jsonl", { format: "jsonl", allow_gaps: "true" });
  const lines = { ...fileOf("entries.jsonl", { format: "jsonl" }), withGaps };
  const table = { ...fileOf("entries.csv", { format: "csv", columns: columnsOf(question) }), withGaps };
  return (
    <div class="chips" role="group" aria-label="Download all matching entries">
      <span class="muted">Download all</span>
      <a class="button" {...linkTo(lines)}>
        JSON Lines
      </a>
      <a class="button" {...linkTo(table)}>
        CSV
      </a>
      {outcome}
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
