/**
 * The values and bodies of the plain routes, in JSON Schema.
 *
 * @module
 */

import { type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { readableName } from "../../../client/conversations.ts";
import { limits } from "../../../core/limits.ts";
import * as wire from "../../../gen/converge/ledger/v1/conversations_pb.ts";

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
const sums = { type: "object", additionalProperties: { type: "number" } };
const anyObject = { type: "object", additionalProperties: true };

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
    return [readableName(localName), fieldKind === "list" ? { type: "array", items } : items] as const;
  });
  return Object.fromEntries(properties);
}

const { conversations, gaps } = readableFields(wire.ListConversationsResponseSchema);
const { members, messages } = readableFields(wire.ReadConversationResponseSchema);

export const schemas = {
  Entry: {
    type: "object",
    description: "The payload is one of json, text and payload; or the entry is erased.",
    required: ["sequence", "time", "key", "id", "hash", "lamport"],
    properties: {
      sequence: whole,
      time,
      key: text,
      json: { description: "The payload, if it is JSON." },
      text: { type: "string", description: "The payload, if it is text." },
      payload: { type: "string", description: "Any other payload, in base64." },
      erased: ref("Erased"),
      metadata: pairs,
      causes: { type: "array", items: entryName },
      id: text,
      hash: sha256,
      lamport,
    },
  },
  Counts: {
    type: "object",
    description: "If next is there, the answer was cut: add the answers up.",
    required: ["count", "sums", "skipped", "groups", "complete", "gaps"],
    properties: {
      count: whole,
      sums,
      skipped: {
        type: "object",
        additionalProperties: whole,
        description: "Values that are no numbers, by field.",
      },
      groups: { type: "array", items: ref("CountGroup") },
      complete: { type: "boolean" },
      gaps: { type: "array", items: text },
      next,
    },
  },
  Conversations: {
    type: "object",
    required: ["conversations", "gaps"],
    properties: { conversations, gaps, next },
  },
  Transcript: {
    type: "object",
    required: ["id", "source", "members", "messages"],
    properties: { ...readableFields(wire.ConversationSummarySchema), members, messages },
  },
  Activity: {
    type: "object",
    required: ["counts", "gaps"],
    properties: { counts: { type: "array", items: whole }, gaps: { type: "array", items: text } },
  },
  Folders: {
    type: "object",
    required: ["folders", "more", "gaps"],
    properties: {
      folders: { type: "array", items: ref("Folder") },
      more: { type: "boolean", description: "True if there may be further folders." },
      gaps: { type: "array", items: text },
    },
  },
  Folder: {
    type: "object",
    required: ["prefix", "contexts", "entries", "more"],
    properties: {
      prefix: text,
      contexts: whole,
      entries: whole,
      more: { type: "boolean", description: "True if the counts are lower bounds." },
    },
  },
  Preview: {
    type: "object",
    required: ["text", "gaps"],
    properties: { text, gaps: { type: "array", items: text } },
  },
  CountGroup: {
    type: "object",
    required: ["group", "count", "sums"],
    properties: {
      group: { type: "object", additionalProperties: { type: ["string", "null"] } },
      count: whole,
      sums,
    },
  },
  Erased: {
    type: "object",
    description: "When, by whom and why an entry was erased.",
    required: ["time", "by", "reason", "record"],
    properties: {
      time,
      by: text,
      reason: text,
      record: { ...whole, description: "Sequence of the record of the erasure." },
    },
  },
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
  Entries: {
    type: "object",
    required: ["entries", "latest"],
    properties: { entries: { type: "array", items: ref("Entry") }, latest: whole, next },
  },
  Parameters: {
    ...anyObject,
    description:
      "The parameters of GET. A list repeats a parameter; the members of meta, json and span are filters.",
  },
  Hits: {
    type: "object",
    required: ["hits", "complete"],
    properties: {
      hits: { type: "array", items: ref("Hit") },
      complete: { type: "boolean", description: "False if entries were not searched." },
      gaps: { type: "array", items: text, description: "Why entries were not searched." },
      next,
    },
  },
  Hit: {
    allOf: [ref("Found")],
    type: "object",
    required: ["context", "score"],
    properties: {
      context: text,
      score: { type: "number" },
      steps: { type: "array", items: { type: "object", additionalProperties: text } },
      before: { type: "array", items: ref("Found") },
      after: { type: "array", items: ref("Found") },
    },
  },
  Found: {
    allOf: [ref("Entry")],
    type: "object",
    required: ["excerpt"],
    properties: {
      excerpt: text,
      shortened: { type: "boolean", description: "Payload and metadata are left out because of their size." },
    },
  },
  Walk: {
    type: "object",
    required: ["entries", "complete", "gaps", "depth", "limit"],
    properties: {
      entries: { type: "array", items: ref("LinkedEntry") },
      complete: { type: "boolean" },
      gaps: { type: "array", items: text, description: "Why entries may be lacking." },
      depth: { ...whole, description: "The bound that was in force." },
      limit: { ...whole, description: "The bound that was in force." },
    },
  },
  LinkedEntry: {
    type: "object",
    description: "An entry that was not read has no time and lamport, and its key, by and excerpt are empty.",
    required: ["context", "sequence", "state", "depth", "links", "more", "key", "by", "excerpt", "hash"],
    properties: {
      context: text,
      sequence: whole,
      state: { type: "string", enum: ["stored", "erased", "forbidden", "missing", "differs", "unavailable"] },
      depth: { ...whole, description: "The least number of links from the first entry." },
      links: {
        type: "array",
        items: whole,
        description: "Its causes, or its effects, as positions in entries.",
      },
      inferred: {
        type: "array",
        items: whole,
        description: "Like links, for those that no author has named.",
      },
      role: { ...text, description: "With inferred=true, of an entry of a conversation." },
      text: { ...text, description: "With a role: the message, tool call or result in words." },
      more: { type: "boolean", description: "True if a bound may have cut off further links." },
      key: text,
      time,
      lamport,
      by: text,
      excerpt: text,
      hash: sha256,
      erased: ref("Erased"),
    },
  },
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
  Context: {
    type: "object",
    required: ["context", "latest", "bytes", "created", "changed"],
    properties: { context: text, latest: whole, bytes: whole, created: time, changed: time },
  },
  Consumer: {
    type: "object",
    required: ["name", "prefix", "key", "cursor", "saved"],
    properties: { name: text, prefix: text, key: text, cursor: text, saved: time, lag: ref("Lag") },
  },
  Lag: {
    type: "object",
    required: ["entries", "lowerBound", "seconds"],
    properties: {
      entries: { ...whole, description: "Entries below the prefix that follow the saved position." },
      lowerBound: { type: "boolean", description: "True if there may be more." },
      seconds: { type: "number", description: "The age of the first of them." },
    },
  },
  Consumers: {
    type: "object",
    required: ["consumers"],
    properties: { consumers: { type: "array", items: ref("Consumer") }, next },
  },
  Contexts: {
    type: "object",
    required: ["contexts"],
    properties: {
      contexts: { type: "array", items: ref("Context") },
      next,
      unanswered: { type: "array", items: text, description: "Nodes whose contexts may be missing." },
    },
  },
  Problem: {
    type: "object",
    required: ["title", "status", "detail", "code", "reason"],
    properties: {
      title: text,
      status: { type: "integer" },
      detail: text,
      code: text,
      reason: { type: "string", description: "Stable: what programs compare." },
      field: text,
      value: { type: ["string", "number"] },
      limit: { type: ["string", "number"] },
      remedy: text,
      sequence: { ...whole, description: "Where to continue, for errors about a position in a context." },
      line: { ...whole, description: "Of lines: the number of the one that was refused." },
      appended: { ...whole, description: "Of lines: how many entries were stored before the refusal." },
    },
  },
  TracesExport: exportRequest("resourceSpans"),
  LogsExport: exportRequest("resourceLogs"),
  ExportResult: {
    type: "object",
    properties: {
      partialSuccess: {
        type: "object",
        required: ["errorMessage"],
        properties: { rejectedSpans: text, rejectedLogRecords: text, errorMessage: text },
      },
    },
  },
  Status: {
    type: "object",
    description: "A google.rpc.Status.",
    required: ["code", "message"],
    properties: { code: { type: "integer" }, message: text },
  },
  McpMessage: {
    type: "object",
    description: "A request or notification of JSON-RPC 2.0.",
    required: ["jsonrpc", "method"],
    additionalProperties: false,
    properties: {
      jsonrpc: { const: "2.0" },
      id: {
        anyOf: [
          { type: "string", maxLength: 254 },
          { type: "integer", minimum: -Number.MAX_SAFE_INTEGER, maximum: Number.MAX_SAFE_INTEGER },
        ],
      },
      method: text,
      params: anyObject,
    },
  },
};

export type SchemaName = keyof typeof schemas;
