/**
 * The description of the plain routes, made from the table that serves them.
 * [OpenAPI 3.1](https://spec.openapis.org/oas/v3.1.1)
 *
 * @module
 */

import { limits } from "../../../core/limits.ts";
import { prefixHeader } from "./otlp.ts";
import type { QueryParameter } from "./parameters.ts";
import type { Route } from "./routes.ts";

type Json = Readonly<Record<string, unknown>>;

const text = { type: "string" };
const whole = { type: "integer", minimum: 0, maximum: limits.sequenceMax };
const time = { type: "string", format: "date-time" };
const sha256 = { type: "string", pattern: "^[0-9a-f]{64}$" };
const next = { type: "string", description: "Path of the next page; missing on the last one." };
const pairs = { type: "object", additionalProperties: text };

const schemas = {
  Entry: {
    type: "object",
    description: "The payload is one of json, text and payload; or the entry is erased.",
    required: ["sequence", "time", "key", "id", "hash"],
    properties: {
      sequence: whole,
      time,
      key: text,
      json: { description: "The payload, if it is JSON." },
      text: { type: "string", description: "The payload, if it is text." },
      payload: { type: "string", description: "Any other payload, in base64." },
      erased: {
        type: "object",
        description:
          "When (time), by whom (by) and why (reason) it was erased, and the entry that says so (record).",
      },
      metadata: pairs,
      id: text,
      hash: sha256,
    },
  },
  Line: {
    type: "object",
    description:
      "An entry to append, with one of json, text and payload. What only a ledger gives is ignored.",
    properties: {
      key: { type: "string", description: "Needed unless the query has one." },
      json: { description: "The payload, as JSON." },
      text: { type: "string", description: "The payload, as text." },
      payload: { type: "string", description: "The payload, in base64." },
      metadata: pairs,
      idempotencyKey: text,
    },
  },
  Entries: {
    type: "object",
    required: ["entries", "latest"],
    properties: { entries: { type: "array", items: ref("Entry") }, latest: whole, next },
  },
  // One schema for both: programs that are made from this have trouble with answers of more than one kind.
  Receipt: {
    type: "object",
    description: "Of one entry: sequence, time, id and hash. Of lines: appended, duplicates, first and last.",
    properties: {
      sequence: whole,
      time,
      id: text,
      hash: sha256,
      duplicate: { type: "boolean", description: "True if the entry was there before." },
      appended: { ...whole, description: "How many lines were appended." },
      duplicates: { ...whole, description: "How many of them were there before." },
      first: { ...whole, description: "Sequence of the first of them." },
      last: { ...whole, description: "Sequence of the last of them." },
    },
  },
  Context: {
    type: "object",
    required: ["context", "latest", "bytes", "created", "changed"],
    properties: { context: text, latest: whole, bytes: whole, created: time, changed: time },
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
      value: {},
      limit: {},
      remedy: text,
    },
  },
};

export type SchemaName = keyof typeof schemas;

function ref(name: string): Json {
  return { $ref: `#/components/schemas/${name}` };
}

/** Returns the OpenAPI document of a server. */
export function openApi(routes: readonly Route[], version: string): Json {
  const paths: Record<string, Record<string, Json>> = {};
  for (const route of routes)
    paths[route.template] = { ...paths[route.template], [route.method.toLowerCase()]: operationOf(route) };
  for (const signal of ["Traces", "Logs"]) paths[`/v1/${signal.toLowerCase()}`] = { post: exportOf(signal) };
  paths["/mcp"] = { post: mcpOperation() };
  return {
    openapi: "3.1.0",
    info: {
      title: "Converge Ledger",
      version,
      summary: "Append-only contexts over plain HTTP.",
      license: { name: "MIT", identifier: "MIT" },
    },
    servers: [{ url: "/" }],
    security: [{ token: [] }, {}],
    paths,
    components: { schemas, securitySchemes: { token: { type: "http", scheme: "bearer" } } },
  };
}

function operationOf({ name, template, summary, description, parameters, body, answers }: Route): Json {
  const inPath = [...template.matchAll(/\{(\w+)\}/g)].map(([, path = ""]) => ({
    name: path,
    in: "path",
    required: true,
    schema: path === "sequence" ? { ...whole, minimum: 1 } : text,
  }));
  return {
    operationId: name,
    summary,
    ...(description === undefined ? {} : { description }),
    parameters: [...inPath, ...parameters.map(queryParameter), ...(body === undefined ? [] : ofAppends)],
    ...(body === undefined ? {} : { requestBody: { required: true, content: contentOf(body) } }),
    responses: {
      ...Object.fromEntries(
        Object.entries(answers).map(([status, { description, content }]) => [
          status,
          { description, ...(content === undefined ? {} : { content: contentOf(content) }) },
        ]),
      ),
      "4XX": {
        description: "The request was refused: reason, field and remedy say why.",
        content: { "application/problem+json": { schema: ref("Problem") } },
      },
    },
  };
}

function exportOf(signal: string): Json {
  const content = contentOf({ "application/json": undefined });
  const description = "What the ids of the contexts begin with.";
  return {
    operationId: `export${signal}`,
    summary: `Store OpenTelemetry ${signal.toLowerCase()} (OTLP/HTTP)`,
    description: "A request in protobuf is answered in protobuf.",
    parameters: [{ name: prefixHeader, in: "header", schema: { ...text, default: "otel/" }, description }],
    requestBody: { required: true, content: { ...content, "application/x-protobuf": {} } },
    responses: {
      200: { description: "The records are on disk, except those that partialSuccess counts.", content },
      "4XX": { description: "The request was refused: a google.rpc.Status says why.", content },
    },
  };
}

function mcpOperation(): Json {
  const content = contentOf({ "application/json": undefined });
  return {
    operationId: "mcp",
    summary: "Send one message of the Model Context Protocol (Streamable HTTP)",
    requestBody: { required: true, content },
    responses: {
      200: {
        description: "The JSON-RPC response. Protocol revisions of 2025 get it as a server-sent event.",
        content,
      },
      202: { description: "The notification was accepted." },
      "4XX": { description: "The message or its caller was refused." },
    },
  };
}

const ofAppends = [
  {
    name: "Idempotency-Key",
    in: "header",
    schema: { ...text, maxLength: limits.idempotencyKeyBytesMax },
    description: "A second request with the same key adds nothing, and answers what the first one did.",
  },
];

function queryParameter({ name, schema, description }: QueryParameter): Json {
  return { name, in: "query", schema, description };
}

function contentOf(content: NonNullable<Route["body"]>): Json {
  return Object.fromEntries(
    Object.entries(content).map(([type, name]) => [type, { schema: name === undefined ? {} : ref(name) }]),
  );
}
