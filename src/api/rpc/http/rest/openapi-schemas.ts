/**
 * The values and bodies of the plain routes, in JSON Schema.
 *
 * @module
 */

import { type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { readableName } from "../../../../client/conversations.ts";
import { limits } from "../../../../core/limits.ts";
import { furtherRates } from "../../../../core/price-rates.ts";
import * as attributes from "../../../../gen/converge/ledger/v1/attributes_pb.ts";
import * as wire from "../../../../gen/converge/ledger/v1/conversations_pb.ts";
import {
  FeedbackSchema,
  ListFeedbackResponseSchema,
} from "../../../../gen/converge/ledger/v1/feedback_pb.ts";
import { UsageReportSchema } from "../../../../gen/converge/ledger/v1/usage_pb.ts";

export type Json = Readonly<Record<string, unknown>>;

export function ref(name: string): Json {
  return { $ref: `#/components/schemas/${name}` };
}

export const text: Json = { type: "string" };
export const whole: Json = { type: "integer", minimum: 0, maximum: limits.sequenceMax };
/** Without control characters. */
export const printable: Json = { type: "string", pattern: String.raw`^[^\x00-\x1f\x7f-\x9f]*$` };
export const contextId: Json = {
  ...printable,
  minLength: 1,
  maxLength: limits.contextIdBytesMax,
  not: { enum: [".", ".."] },
};

/** A sequence, or the cursor of a link to the next page or of an event. */
export const cursor: Json = {
  anyOf: [
    { type: "integer", minimum: 0, maximum: limits.sequenceMax },
    { type: "string", pattern: "^(?:0|[1-9][0-9]{0,18}|[1-9][0-9]{0,14}-[0-9a-f]{16})$" },
  ],
};

const monthAndDay =
  "(?:0[1-9]|1[0-2])-(?:0[1-9]|1[0-9]|2[0-8])|(?:0[13-9]|1[0-2])-(?:29|30)|(?:0[13578]|1[02])-31";
const leapYear = "[0-9]{2}(?:0[48]|[2468][048]|[13579][26])|(?:[02468][048]|[13579][26])00";
const date = `(?:[0-9]{4}-(?:${monthAndDay})|(?:${leapYear})-02-29)`;
const clock = "(?:[01][0-9]|2[0-3]):[0-5][0-9]";
const timeOfDay = String.raw`${clock}(?::[0-5][0-9](?:\.[0-9]{1,9})?)?(?:Z|[+-]${clock})?`;
/** The forms of a time that the manual names. */
export const pastTime: Json = {
  type: "string",
  pattern: `^(?:[0-9]{1,15}(?:ms|s|m|min|h|d)|${date}(?:[T ]${timeOfDay})?)$`,
};

export const entryName: Json = {
  type: "string",
  pattern: "^.+@[1-9][0-9]*$",
  description: "CONTEXT@SEQUENCE",
};
export const lamportDigits: Json = { type: "string", pattern: "^[0-9]{1,19}$" };

const lamport = {
  type: ["integer", "string"],
  description: "The Lamport time: a string of digits above 2^53-1.",
};
const time = { type: "string", format: "date-time" };
const sha256 = { type: "string", pattern: "^[0-9a-f]{64}$" };
const next = { type: "string", description: "Path of the next page; missing on the last one." };
const pairs = { type: "object", additionalProperties: text };
const percentile = { type: "object", additionalProperties: { type: ["number", "null"] } } as const;
const percentiles = {
  "median?": percentile,
  "p95?": percentile,
  "percentileError?": {
    type: "number",
    description: "The part of their size by which numbers may have been rounded; 0 if none was.",
  },
} as const;
const sums = { type: "object", additionalProperties: { type: "number" } };
const rate = { type: "number", minimum: 0 };
const unknownSums = {
  ...list(text),
  description: "The fields of steps whose sum is 0 only because no value is known.",
};
const anyObject = { type: "object", additionalProperties: true };

type ObjectSchema = Json & { readonly properties: Json };

function list(items: unknown): Json {
  return { type: "array", items };
}

/** A field is required unless its name ends with `?`. */
function object(fields: Json): ObjectSchema {
  const required = Object.keys(fields).filter((name) => !name.endsWith("?"));
  const properties = Object.entries(fields).map(([name, schema]) => [name.replace("?", ""), schema] as const);
  return {
    type: "object",
    ...(required.length > 0 && { required }),
    properties: Object.fromEntries(properties),
  };
}

function described(description: string, fields: Json): ObjectSchema {
  return { description, ...object(fields) };
}

function extension(base: string, fields: Json): ObjectSchema {
  return { allOf: [ref(base)], ...object(fields) };
}

function exportRequest(resources: string): Json {
  return {
    ...anyObject,
    description: "An export request in the JSON encoding of OTLP.",
    properties: { [resources]: { type: ["array", "null"], items: anyObject } },
  };
}

/** The fields of a message about conversations, as `readable` gives them. */
function readableFields({ fields }: DescMessage): Json {
  const scalars = {
    [ScalarType.STRING]: text,
    [ScalarType.BOOL]: { type: "boolean" },
    [ScalarType.DOUBLE]: { type: "number" },
  };
  const properties = fields.map(({ localName, fieldKind, message, scalar = 0 }) => {
    const plain = localName.endsWith("Ns") ? time : ((scalars as Json)[scalar] ?? { type: "integer" });
    const items = message === undefined ? plain : { type: "object", properties: readableFields(message) };
    const whole = { list: list(items), map: { type: "object", additionalProperties: items } };
    return [readableName(localName), (whole as Json)[fieldKind] ?? items] as const;
  });
  return Object.fromEntries(properties);
}

const { conversations, gaps, behind } = readableFields(wire.ListConversationsResponseSchema);
const { members, generalFeedback, messages } = readableFields(wire.ReadConversationResponseSchema);

export const schemas = {
  Entry: described("The payload is one of json, text and payload; or the entry is erased.", {
    sequence: whole,
    time,
    key: text,
    "json?": { description: "The payload, if it is JSON." },
    "text?": { type: "string", description: "The payload, if it is text." },
    "payload?": { type: "string", description: "Any other payload, in base64." },
    "erased?": ref("Erased"),
    "metadata?": pairs,
    "causes?": list(entryName),
    id: text,
    hash: sha256,
    lamport,
  }),
  Counts: described("If next is there, the answer was cut: add the answers up.", {
    count: whole,
    sums,
    "unknown?": unknownSums,
    ...percentiles,
    skipped: {
      type: "object",
      additionalProperties: whole,
      description: "Values that are no numbers, by field.",
    },
    groups: list(ref("CountGroup")),
    "notices?": { ...list(text), description: "Why the count may differ from what happened." },
    complete: { type: "boolean" },
    gaps: list(text),
    "next?": next,
  }),
  Latest: object({
    entries: list(extension("Entry", { contextId: text })),
    gaps: list(text),
    "next?": next,
  }),
  Conversations: object({ conversations, gaps, "behind?": behind, "next?": next }),
  ConversationCounts: { type: "object", properties: readableFields(wire.CountConversationsResponseSchema) },
  Feedback: { type: "object", properties: readableFields(FeedbackSchema) },
  TitledConversation: object(readableFields(wire.SetTitleResponseSchema)),
  FeedbackList: object(readableFields(ListFeedbackResponseSchema)),
  Senders: object(readableFields(wire.ListSendersResponseSchema)),
  UsageReport: { type: "object", required: ["totals"], properties: readableFields(UsageReportSchema) },
  Transcript: {
    type: "object",
    required: ["id", "source", "members", "messages"],
    properties: { ...readableFields(wire.ConversationSummarySchema), members, generalFeedback, messages },
  },
  ModelInput: { type: "object", required: ["answer"], properties: readableFields(wire.ModelInputSchema) },
  Activity: object({ counts: list(whole), gaps: list(text) }),
  Folders: object({
    folders: list(ref("Folder")),
    more: { type: "boolean", description: "True if there may be further folders." },
    gaps: list(text),
  }),
  Folder: object({
    prefix: text,
    contexts: whole,
    entries: whole,
    more: { type: "boolean", description: "True if the counts are lower bounds." },
  }),
  Installation: object({ command: list(text), pythonClient: text }),
  Preview: object({ text, gaps: list(text) }),
  CountGroup: object({
    group: { type: "object", additionalProperties: { type: ["string", "null"] } },
    count: whole,
    sums,
    "unknown?": unknownSums,
    ...percentiles,
  }),
  Erased: described("When, by whom and why an entry was erased.", {
    time,
    by: text,
    reason: text,
    record: { ...whole, description: "Sequence of the record of the erasure." },
  }),
  Line: {
    type: "object",
    description:
      "An entry to append, with one of json, text and payload. An Entry that was read is a line too, and loses its causes.",
    properties: {
      key: { type: "string", description: "Takes the place of the key in the query." },
      json: { description: "The payload, as JSON." },
      text: { type: "string", description: "The payload, as text." },
      payload: { type: "string", description: "The payload, in base64." },
      metadata: pairs,
      idempotencyKey: text,
      receivedLamport: {
        type: ["integer", "string"],
        description: "A Lamport time that the sender has seen.",
      },
      causes: { type: "array", items: entryName, maxItems: limits.causesMax },
    },
  },
  Entries: object({ entries: list(ref("Entry")), latest: whole, "next?": next }),
  Parameters: {
    ...anyObject,
    description:
      "The parameters of GET. A list repeats a parameter; the members of meta, json and span are filters.",
  },
  Hits: object({
    hits: list(ref("Hit")),
    complete: { type: "boolean", description: "False if entries were not searched." },
    "gaps?": { ...list(text), description: "Why entries were not searched." },
    "next?": next,
  }),
  Hit: extension("Found", {
    context: text,
    "conversation?": { ...text, description: "The id that the list of conversations shows." },
    "title?": { ...text, description: "With group_by: the conversation's title or first question." },
    "user?": { ...text, description: "With group_by: the conversation's user." },
    score: { type: "number" },
    "steps?": list(pairs),
    "before?": list(ref("Found")),
    "after?": list(ref("Found")),
  }),
  Found: extension("Entry", {
    excerpt: text,
    "shortened?": {
      type: "boolean",
      description: "Payload and metadata are left out because of their size.",
    },
  }),
  Walk: object({
    entries: list(ref("LinkedEntry")),
    complete: { type: "boolean" },
    gaps: { ...list(text), description: "Why entries may be lacking." },
    depth: { ...whole, description: "The bound that was in force." },
    limit: { ...whole, description: "The bound that was in force." },
  }),
  LinkedEntry: described(
    "An entry that was not read has no time and lamport, and its key, by and excerpt are empty.",
    {
      context: text,
      sequence: whole,
      state: { type: "string", enum: ["stored", "erased", "forbidden", "missing", "differs", "unavailable"] },
      depth: { ...whole, description: "The least number of links from the first entry." },
      links: { ...list(whole), description: "Its causes, or its effects, as positions in entries." },
      "inferred?": { ...list(whole), description: "Like links, for those that no author has named." },
      "role?": { ...text, description: "With inferred=true, of an entry of a conversation." },
      "text?": { ...text, description: "With a role: the message, tool call or result in words." },
      more: { type: "boolean", description: "True if a bound may have cut off further links." },
      key: text,
      "time?": time,
      "lamport?": lamport,
      by: text,
      excerpt: text,
      hash: sha256,
      "erased?": ref("Erased"),
    },
  ),
  // One schema for both: programs that are made from this have trouble with answers of more than one kind.
  Receipt: {
    type: "object",
    description:
      "Of one entry: sequence, time, id, hash and lamport. Of lines: appended, duplicates, first and last.",
    properties: {
      sequence: whole,
      time,
      id: text,
      hash: sha256,
      lamport,
      duplicate: { type: "boolean", description: "True if the entry was there before." },
      appended: { ...whole, description: "How many lines were appended." },
      duplicates: { ...whole, description: "How many of them were there before." },
      first: { ...whole, description: "Sequence of the first of them." },
      last: { ...whole, description: "Sequence of the last of them." },
      skipped: { ...whole, description: "How many lines were erased entries or records of erasures." },
      unlinked: {
        ...whole,
        description: "How many lines were entries with causes, which their copies lack.",
      },
    },
  },
  Context: object({ context: text, latest: whole, bytes: whole, created: time, changed: time }),
  Consumer: object({ name: text, prefix: text, key: text, cursor: text, saved: time, "lag?": ref("Lag") }),
  Lag: object({
    entries: { ...whole, description: "The entries that the next run of the worker gets." },
    lowerBound: { type: "boolean", description: "True if there may be more." },
    seconds: { type: "number", description: "The age of the first of them." },
    "first?": { ...text, description: "The first of them, as CONTEXT@SEQUENCE." },
  }),
  Consumers: object({ consumers: list(ref("Consumer")), "next?": next }),
  Price: described("Rates are US dollars for a million tokens. An empty from means all time.", {
    model: text,
    from: text,
    "input?": rate,
    "output?": rate,
    ...Object.fromEntries(furtherRates.map(({ field }) => [`${field}?`, rate])),
    "like?": text,
  }),
  Prices: object({
    prices: list(ref("Price")),
    "listed?": ref("Price"),
    listDate: text,
    builtInDate: text,
    "loaded?": ref("LoadedPriceList"),
  }),
  LoadedPriceList: described("The date is the day of loading.", { date: text, models: whole }),
  PriceListLoad: object({ loaded: ref("LoadedPriceList"), addedModels: whole, lackedModels: whole }),
  RemovedPriceList: object({ "removed?": ref("LoadedPriceList") }),
  RemovedPrices: object({ removed: list(ref("Price")) }),
  Attributes: object(readableFields(attributes.ListAttributesResponseSchema)),
  ChangedAttributes: { type: "object", properties: readableFields(attributes.SetAttributesResponseSchema) },
  RemovedAttributes: {
    type: "object",
    properties: readableFields(attributes.RemoveAttributesResponseSchema),
  },
  RegroupedTraces: object(readableFields(attributes.RegroupTracesResponseSchema)),
  Contexts: object({
    contexts: list(ref("Context")),
    "next?": next,
    "unanswered?": { ...list(text), description: "Nodes whose contexts may be missing." },
  }),
  ErasureReport: object({
    complete: {
      type: "boolean",
      description: "True if all planned parts are erased on every node, and there are no gaps.",
    },
    dryRun: { type: "boolean" },
    otherUsers: { ...list(text), description: "The other users whose messages are erased too." },
    conversations: list(
      object({
        id: text,
        chat: text,
        otherUsers: list(text),
        sparedTurns: whole,
        parts: list(ref("PlannedPart")),
      }),
    ),
    otherParts: { ...list(ref("PlannedPart")), description: "The user's entries outside conversations." },
    erased: list(
      object({ context: text, from: whole, to: whole, record: whole, duplicate: { type: "boolean" } }),
    ),
    stays: list(object({ context: text, why: text })),
    gaps: { ...list(text), description: "Why something may be left that should be erased." },
    notices: { ...list(text), description: "The limits of this erasure." },
    applications: { ...list(text), description: "A prefix of each application that has the user." },
    "conversationsWithoutUser?": whole,
    pending: list(object({ node: text, why: text })),
    remnants: list(object({ place: text, remedy: text })),
  }),
  PlannedPart: object({
    context: text,
    role: text,
    entries: whole,
    whole: { type: "boolean", description: "False if the context keeps other entries." },
    alreadyErased: { type: "boolean" },
    sharedWith: { ...list(text), description: "The other conversations in this trace." },
    commonSpans: { ...whole, description: "The spans that stay although no other conversation has them." },
  }),
  Problem: object({
    title: text,
    status: { type: "integer" },
    detail: text,
    code: text,
    reason: { type: "string", description: "Stable: what programs compare." },
    "field?": text,
    "value?": { type: ["string", "number"] },
    "limit?": { type: ["string", "number"] },
    "remedy?": text,
    "sequence?": { ...whole, description: "Where to continue, for errors about a position in a context." },
    "line?": { ...whole, description: "Of lines: the number of the one that was refused." },
    "appended?": { ...whole, description: "Of lines: how many entries were stored before the refusal." },
    "report?": ref("ErasureReport"),
  }),
  TracesExport: exportRequest("resourceSpans"),
  LogsExport: exportRequest("resourceLogs"),
  ExportResult: object({
    "partialSuccess?": object({ "rejectedSpans?": text, "rejectedLogRecords?": text, errorMessage: text }),
  }),
  Status: described("A google.rpc.Status.", { code: { type: "integer" }, message: text }),
  McpMessage: {
    ...described("A request or notification of JSON-RPC 2.0.", {
      jsonrpc: { const: "2.0" },
      "id?": {
        anyOf: [
          { type: "string", maxLength: 254 },
          { type: "integer", minimum: -Number.MAX_SAFE_INTEGER, maximum: Number.MAX_SAFE_INTEGER },
        ],
      },
      method: text,
      "params?": anyObject,
    }),
    additionalProperties: false,
  },
};

export type SchemaName = keyof typeof schemas;
