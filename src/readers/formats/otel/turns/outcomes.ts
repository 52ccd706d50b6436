/**
 * The messages and parts for what an operation has given back.
 *
 * @module
 */

import { asObject } from "../../../../core/json-values.ts";
import type { Json } from "../../../../core/json-view.ts";
import { unquoted } from "../../../../core/payload.ts";
import { sameBytes } from "../../../../core/same-bytes.ts";
import {
  dataPart,
  jsonOf,
  type Message,
  noticeOf,
  type Part,
  type ToolCall,
  type ToolResult,
} from "../../../message.ts";
import { aliasOf } from "../../../model-names.ts";
import { shownResultOf } from "../../parts.ts";
import { valueIn } from "../../values.ts";
import { decoded } from "../attributes.ts";
import { idOf } from "../calls.ts";
import { answerOf } from "./model-calls.ts";
import {
  endOf,
  finishOf,
  firstOf,
  type Operation,
  type Place,
  placeOf,
  tokensOf,
  unexplained,
} from "./operations.ts";
import { embeddingText, notRecorded, textOf } from "./wording.ts";

export interface ToolRun {
  readonly call: ToolCall;
  /** Missing while the tool waits for a person. */
  readonly result: ToolResult | undefined;
  /** If false, a later input may have the value of the result. */
  readonly hasValue: boolean;
}

/** LangChain gives each document its class as the type. */
const blankDetails: ReadonlySet<string> = new Set(["", "{}", "[]", "null", "Document"]);

export function failureOf({ error }: Operation): readonly Part[] {
  return error === undefined ? [] : noticeOf(error, true).parts;
}

/** Returns the place and the facts of a model's answer or an embedding. */
export function modelFactsOf(operation: Operation): Place {
  const { layers, span, startNs } = operation;
  const model = firstOf(layers, (layer) => layer.model);
  const modelAlias = aliasOf(
    firstOf(layers, ({ requestedModel }) => requestedModel),
    model,
  );
  return {
    ...placeOf(layers),
    ...endOf({ startNs, endNs: span.endNs }),
    tokens: tokensOf(operation),
    cost: layers.find(({ tokens }) => tokens?.isBilled)?.cost ?? firstOf(layers, ({ cost }) => cost),
    finish: finishOf(operation),
    model,
    ...(modelAlias !== undefined && { modelAlias }),
    responseId: idOf(layers),
  };
}

export function embeddingOf({ error }: Operation): Message {
  return noticeOf(error ?? embeddingText, error !== undefined);
}

export function toolRunOf(operation: Operation): ToolRun {
  const { span, layers } = operation;
  const [id, name] = [idOf(layers) ?? "", operation.calledAs ?? span.tool ?? ""];
  const call: ToolCall = {
    kind: "call",
    id,
    name,
    arguments: encoded(valueOf(operation, "input") ?? notRecorded),
  };
  const state = firstOf(layers, ({ contents }) => contents.toolState);
  if (state === "waiting") return { call, result: undefined, hasValue: false };
  const error = state === undefined ? operation.error : undefined;
  // A span may give only a code or a mark, and have the error in the result.
  const value = [undefined, span.contents.errorType, unexplained].includes(error)
    ? outputOf(operation)
    : error;
  const output = value ?? error ?? notRecorded;
  const result: ToolResult = {
    kind: "result",
    callId: id,
    name,
    ...(value instanceof Uint8Array ? { value } : shownResultOf(decoded(output), output)),
    isError: error !== undefined,
    ...(state === "rejected" && { isRejected: true }),
  };
  return { call, result, hasValue: value !== undefined };
}

/** An abridged value is JSON already. */
function encoded(value: unknown): Json {
  return value instanceof Uint8Array ? value : jsonOf(value);
}

/** A reviewer or a hook may change an argument. A framework only adds defaults and converts types. */
export function changedArgumentsOf(asked: ToolCall, ran: ToolCall): Part[] {
  if (sameBytes(asked.arguments, ran.arguments)) return [];
  const wanted = Object.entries(asObject(valueIn(asked.arguments)));
  const given = valueIn(ran.arguments);
  // OpenInference records an only argument without its name. A text with brackets may be all arguments, printed.
  const isBare = wanted.length === 1 && typeof given === "string" && !/[([{=]/.test(given);
  const isChanged = wanted.some(([name, value]) => {
    const used = isBare ? given : asObject(given)[name];
    return typeof value !== "object" && typeof value === typeof used && value !== used;
  });
  return isChanged ? [{ kind: "data", label: "arguments that ran", value: ran.arguments }] : [];
}

/** The outermost layer has the query and the documents as the application saw them. */
export function retrievalOf(operation: Operation): Message {
  const outermostFirst = operation.layers.toReversed();
  const query = queryOf(operation);
  const documents =
    outermostFirst.find(({ contents }) => contents.documents.length > 0)?.contents.documents ?? [];
  const parts = [
    ...(query === undefined ? [] : [dataPart("query", query)]),
    ...documents.flatMap(documentParts),
    ...failureOf(operation),
  ];
  return { role: "retrieval", parts: parts.length > 0 ? parts : noticeOf(notRecorded).parts };
}

/** OpenInference spreads a document over attributes, and evidence can cite only values that are stored. */
function documentParts(document: unknown): Part[] {
  const { page_content, pageContent, content = page_content ?? pageContent, ...details } = asObject(document);
  if (content === undefined) return [dataPart("document", document)];
  const telling = Object.entries(details).filter(([, value]) => !isBlank(value));
  return [dataPart("document", content), ...telling.map(([name, value]) => dataPart(name, unquoted(value)))];
}

function isBlank(detail: unknown): boolean {
  return blankDetails.has(typeof detail === "string" ? detail : JSON.stringify(detail));
}

export function queryOf({ layers }: Operation): unknown {
  return firstOf(layers.toReversed(), ({ contents }) => contents.input.value);
}

function outputOf(operation: Operation): unknown {
  const answer = operation.calledAs === undefined ? undefined : answerOf(operation.span);
  return answer === undefined ? valueOf(operation, "output") : textOf(answer);
}

function valueOf({ layers }: Operation, side: "input" | "output"): unknown {
  return firstOf(layers, ({ contents }) => contents[side].value);
}
