/**
 * The description of the plain routes, made from the table that serves them.
 * [OpenAPI 3.1](https://spec.openapis.org/oas/v3.1.1)
 *
 * @module
 */

import { limits } from "../../../../core/limits.ts";
import { lamportHeader } from "./append-order.ts";
import {
  contextId,
  cursor,
  entryName,
  type Json,
  lamportDigits,
  pastTime,
  printable,
  ref,
  schemas,
  text,
  whole,
} from "./openapi-schemas.ts";
import { prefixHeader } from "./otlp.ts";
import type { QueryParameter } from "./parameters.ts";
import type { Content, Route } from "./route.ts";

/** Returns the OpenAPI document of a server. */
export function openApi(routes: readonly Route[], version: string): Json {
  const paths: Record<string, Record<string, Json>> = {};
  for (const route of routes)
    paths[route.template] = { ...paths[route.template], [route.method.toLowerCase()]: operationOf(route) };
  for (const signal of ["Traces", "Logs"] as const)
    paths[`/v1/${signal.toLowerCase()}`] = { post: exportOf(signal) };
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
    schema: path === "sequence" ? { ...whole, minimum: 1 } : contextId,
  }));
  const inQuery = parameters.map((parameter) => queryParameter(name, parameter));
  return {
    operationId: name,
    summary,
    ...(description === undefined ? {} : { description }),
    parameters: [...inPath, ...inQuery, ...(name === "append" ? ofAppends : [])],
    // Without a body the payload is empty.
    ...(body === undefined ? {} : { requestBody: { required: false, content: contentOf(body) } }),
    responses: {
      ...Object.fromEntries(
        Object.entries(answers).map(([status, { description, content, counts }]) => [
          status,
          {
            description,
            ...(counts && { headers: countHeaders(counts) }),
            ...(content === undefined ? {} : { content: contentOf(content) }),
          },
        ]),
      ),
      ...failures({ "application/problem+json": "Problem" }),
    },
  };
}

function countHeaders(counts: Readonly<Record<string, string>>): Json {
  return Object.fromEntries(
    Object.entries(counts).map(([name, description]) => [
      name,
      { description, required: true, schema: whole },
    ]),
  );
}

function failures(body: Content): Json {
  const content = contentOf(body);
  return {
    "4XX": { description: "The request was refused.", content },
    "5XX": {
      description: "The server failed, or is busy: retry after Retry-After, if that is given.",
      content,
    },
  };
}

function exportOf(signal: "Traces" | "Logs"): Json {
  const schema = { ...printable, maxLength: limits.otlpPrefixBytesMax - 1, default: "otel/" };
  const description = "What the ids of the contexts begin with.";
  const content = { ...contentOf({ "application/json": `${signal}Export` }), "application/x-protobuf": {} };
  return {
    operationId: `export${signal}`,
    summary: `Store OpenTelemetry ${signal.toLowerCase()} (OTLP/HTTP)`,
    description: "A request in protobuf is answered in protobuf.",
    parameters: [{ name: prefixHeader, in: "header", schema, description }],
    requestBody: { required: true, content },
    responses: {
      200: {
        description: "The records are on disk, except those that partialSuccess counts.",
        content: contentOf({ "application/json": "ExportResult" }),
      },
      ...failures({ "application/json": "Status" }),
    },
  };
}

function mcpOperation(): Json {
  return {
    operationId: "mcp",
    summary: "Send one message of the Model Context Protocol (Streamable HTTP)",
    requestBody: { required: true, content: contentOf({ "application/json": "McpMessage" }) },
    responses: {
      200: {
        description: "The JSON-RPC response. Protocol revisions of 2025 get it as a server-sent event.",
        content: contentOf({ "*/*": undefined }),
      },
      202: { description: "The notification was accepted." },
      "4XX": { description: "The message or its caller was refused." },
      "5XX": { description: "The server failed, or is busy." },
    },
  };
}

const ofAppends = [
  {
    name: "meta",
    in: "query",
    style: "deepObject",
    explode: true,
    schema: { type: "object", additionalProperties: text },
    description: "Metadata: meta[NAME]=VALUE means the same as meta.NAME=VALUE.",
  },
  {
    name: "Idempotency-Key",
    in: "header",
    schema: { ...text, maxLength: limits.idempotencyKeyBytesMax },
    description: "A second request with the same key adds nothing, and answers what the first one did.",
  },
  { name: lamportHeader, in: "header", schema: lamportDigits, description: "The same as received_lamport." },
];

/** Parameters that are text to the reader of queries, and of which their route demands more. By operation and name, or by name. */
const narrowed: Readonly<Record<string, Json>> = {
  since: { schema: pastTime },
  until: { schema: pastTime },
  "readEntries after": { schema: cursor },
  "readEntries key": { schema: { ...text, maxLength: limits.keyBytesMax } },
  "countActivity from_ms": { required: true },
  "countActivity step_ms": { required: true },
  "countActivity steps": { required: true },
  "previewContext context": { required: true, schema: contextId },
  "eraseUser user": { required: true, schema: { ...text, pattern: String.raw`\S` } },
  "eraseUser prefix": { schema: { ...printable, minLength: 1, not: { const: "*" } } },
  reason: { schema: { ...text, maxLength: limits.erasureReasonBytesMax } },
  "saveConsumer cursor": { required: true, allowEmptyValue: true },
  "append cause": { schema: { type: "array", items: entryName, maxItems: limits.causesMax } },
  "append received_lamport": { schema: lamportDigits },
  // OpenAPI cannot say that lines with keys of their own do without it.
  "append key": { required: true, schema: { ...printable, minLength: 1, maxLength: limits.keyBytesMax } },
};

function queryParameter(operation: string, parameter: QueryParameter): Json {
  const { name, description, isList, isFamily, schema: value = text } = parameter;
  if (isFamily === true) {
    const schema = { type: "object", additionalProperties: value };
    return { name, in: "query", style: "deepObject", explode: true, schema, description };
  }
  const schema = isList === true ? { type: "array", items: value } : value;
  return { name, in: "query", schema, description, ...(narrowed[`${operation} ${name}`] ?? narrowed[name]) };
}

function contentOf(content: Content): Json {
  return Object.fromEntries(
    Object.entries(content).map(([type, name]) => [type, { schema: name === undefined ? {} : ref(name) }]),
  );
}
