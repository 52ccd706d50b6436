/**
 * The documents that were retrieved for a call.
 *
 * @module
 */

import { asObject, firstText, scalarText } from "../../core/json-values.ts";
import { textOf } from "../../core/json-view.ts";
import type { PlacedMessage } from "../../readers/conversation.ts";
import { decoded } from "../../readers/formats/otel/attributes.ts";
import { parseJson } from "../../readers/formats/values.ts";
import type { Data } from "../../readers/message.ts";
import { allLettersOf, lettersOf, quotedLength } from "./request-text.ts";
import type { Request } from "./request.ts";

export interface RetrievedDocument {
  readonly name: string;
  readonly score: number | undefined;
  readonly text: string;
  readonly retrieval: PlacedMessage;
  readonly inRequest: boolean;
}

const titleNames = ["title", "file_name", "filename", "source", "file_path", "url", "name"];
const scoreNames = ["score", "relevance_score", "similarity"];

/** Takes the messages of the turn before the call. Another agent's retrieval counts only if the request has one of its documents. */
export function documentsOf(
  turn: readonly PlacedMessage[],
  agent: string | undefined,
  request: Request,
): RetrievedDocument[] {
  const retrievals = turn.filter(({ role }) => role === "retrieval");
  if (retrievals.length === 0) return [];
  const sent = [lettersOf(request.instructions), ...request.messages.map(allLettersOf)].join(" ");
  const documents = new Map<string, RetrievedDocument>();
  for (const retrieval of retrievals) {
    const found = documentsIn(retrieval, sent);
    if (retrieval.agent !== agent && !found.some(({ inRequest }) => inRequest)) continue;
    // A reranker lists a document again, with its own score.
    for (const document of found) documents.set(`${document.name} ${document.text}`, document);
  }
  return [...documents.values()];
}

/** The details of a document follow it as further parts. */
function documentsIn(retrieval: PlacedMessage, sent: string): RetrievedDocument[] {
  const groups: Data[][] = [];
  for (const part of retrieval.parts)
    if (part.kind === "data" && part.label === "document") groups.push([part]);
    else if (part.kind === "data") groups.at(-1)?.push(part);
  return groups.flatMap(([content, ...details]) => {
    if (content === undefined) return [];
    const own = asObject(parseJson(content.value));
    const fields = {
      ...own,
      ...Object.fromEntries(details.map(({ label, value }) => [label, parseJson(value)])),
    };
    const all = { ...asObject(decoded(fields["metadata"] ?? fields["meta"])), ...fields };
    const text = firstText(own["text"]) ?? textOf(content.value);
    const start = lettersOf(text.slice(0, 4 * quotedLength)).slice(0, quotedLength);
    return {
      name: firstText(...titleNames.map((name) => all[name]), scalarText(all["id"])) ?? "",
      score: scoreNames.map((name) => Number(scalarText(all[name]) || NaN)).find(Number.isFinite),
      text,
      retrieval,
      inRequest: start !== "" && sent.includes(start),
    };
  });
}
