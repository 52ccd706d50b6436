/**
 * What a model was given, as text: first a summary, then the details. Stored text is indented further than any label.
 *
 * @module
 */

import type { TranscriptPart } from "../client/conversations.ts";
import {
  changedSinceOf,
  changeLinesOf,
  costLineOf,
  headlineOf,
  messagesLineOf,
} from "../client/input-lines.ts";
import type { ModelInput } from "../client/inputs.ts";
import { counted } from "../core/counted.ts";
import { shortened } from "../core/json-view.ts";
import { indented, safe } from "../readers/transcript-text.ts";

type Place = { readonly context: string; readonly sequence: bigint } | undefined;
type Row = readonly [label: string, text: string];

const labelWidth = 14;
/** The unchanged lines that are shown on each side of a changed one. */
const nearLines = 2;
const signs: Readonly<Record<string, string>> = { added: "+", removed: "-" };

export function inputText(input: ModelInput): string {
  const rows = summaryRows(input).filter(([, text]) => text !== "");
  const summary = rows.map(([label, text]) => `${label.padEnd(labelWidth)}${safe(text)}\n`).join("");
  const { changes, history, instructions, messages, documents, tools, answer } = input;
  const unsent = (history?.unsent ?? []).map(({ role, message, excerpt }) =>
    item(`${role}  ${addressOf(message)}`, excerpt),
  );
  const unlisted = (history?.unsentCount ?? 0) - unsent.length;
  const sections = [
    section(
      `Difference of the instructions since ${addressOf(changes?.previous)}`,
      indented(differenceText(input)),
    ),
    section("Not sent", unsent.join("") + (unlisted > 0 ? `  and ${unlisted} more\n` : "")),
    section("Instructions", indented(instructions)),
    section(
      "Messages",
      messages.map(({ role, parts }) => `  ${safe(role)}\n${parts.map(partText).join("")}`).join(""),
    ),
    section(
      "Documents",
      documents.map((each, at) => item(documentName(each, at, input), each.text)).join(""),
    ),
    section(
      "Tools",
      tools
        .filter((tool) => tool.description + tool.schema !== "")
        .map(({ name, description, schema }) => item(name, `${description}\n${schema}`.trim()))
        .join(""),
    ),
    section("Answer", (answer?.parts ?? []).map(partText).join("")),
  ];
  return `${safe(headlineOf(input))}\n${summary}${sections.join("")}`;
}

function summaryRows(input: ModelInput): Row[] {
  const { missing, documents, parameters, changes, labels, answer, record, caveats } = input;
  const request: Row[] =
    missing === undefined
      ? [
          ["Instructions", instructionsLine(input)],
          ["Messages", messagesLineOf(input)],
        ]
      : [
          ["Request", `not stored: ${missing.cause}`],
          ["Remedy", missing.remedy],
        ];
  const further = parameters.filter(({ name }) => name !== "temperature" && name !== "max_tokens");
  const changed = changeLinesOf(input).join(" · ");
  return [
    ...request,
    ["Documents", documents.map((each, at) => documentName(each, at, input)).join(" · ")],
    ["Tools", toolsLine(input)],
    ["Parameters", further.map(({ name, value }) => `${name} ${shortened(value)}`).join(" · ")],
    ["Cost", costLineOf(input)],
    ["Changed", changed && `since ${addressOf(changes?.previous)}: ${changed}`],
    ["Labels", labels.join(" · ")],
    ["Answer", addressOf(answer)],
    ["Record", addressOf(record)],
    ...caveats.map((caveat): Row => ["Note", caveat]),
  ];
}

function instructionsLine(input: ModelInput): string {
  const { instructions, changes } = input;
  if (changes !== undefined && changes.instructions.length > 0) return `changed ${changedSinceOf(input)}`;
  return instructions === "" ? "none recorded" : counted(instructions.split("\n").length, "line");
}

function toolsLine({ tools, toolsKnown, record }: ModelInput): string {
  const names = tools.map(({ name }) => name).join(" · ");
  if (toolsKnown) return names || "none";
  if (names !== "") return `${names}, and perhaps others`;
  return record === undefined ? "" : "not recorded";
}

function documentName(
  { name, score, inRequest }: ModelInput["documents"][number],
  at: number,
  { missing }: ModelInput,
): string {
  const scoreText = score === undefined ? "" : ` ${Number(score.toPrecision(3))}`;
  const isLeftOut = !inRequest && missing === undefined;
  return `${shortened(name) || `document ${at + 1}`}${scoreText}${isLeftOut ? " (not found in the request)" : ""}`;
}

function differenceText({ changes }: ModelInput): string {
  const lines = changes?.instructions ?? [];
  const isNear = (at: number): boolean =>
    lines.slice(Math.max(0, at - nearLines), at + nearLines + 1).some(({ kind }) => kind !== "same");
  return lines
    .flatMap(({ kind, text }, at) => {
      if (isNear(at)) return `${signs[kind] ?? " "} ${text}`;
      return at === 0 || isNear(at - 1) ? "  …" : [];
    })
    .join("\n");
}

function partText({ kind, name, text, failed }: TranscriptPart): string {
  if (kind === "text") return indented(text);
  const label = `   ${safe(`${failed ? "FAILED" : kind} ${name}`).trimEnd()}\n`;
  return label + indented(kind === "file" ? shortened(text) : text);
}

function section(heading: string, body: string): string {
  return body === "" ? "" : `\n${safe(heading)}\n${body}`;
}

function item(heading: string, text: string): string {
  return `  ${safe(heading)}\n${indented(text)}`;
}

function addressOf(place: Place): string {
  return place === undefined ? "" : `${place.context}@${place.sequence}`;
}
