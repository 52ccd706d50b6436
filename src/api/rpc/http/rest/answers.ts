import { codeToHttpStatus } from "@connectrpc/connect/protocol-connect";
import { LedgerError } from "../../../../core/errors.ts";
import { safeJson, withoutControls } from "../../../../core/utf8.ts";
import { readableLine } from "../../../../core/json-lines/readable-line.ts";
import { decodeStored } from "../../../../record/ledger/data-loss.ts";
import type { StoredEntry } from "../../../../record/ledger/store-port.ts";
import { callCode, challenge, toConnectError } from "../../connect-error.ts";
import type { SchemaName } from "./openapi-schemas.ts";
import type { Route } from "./route.ts";

/** Reasons that have a status of their own in HTTP. */
const statuses = new Map([
  ["PAYLOAD_TOO_LARGE", 413],
  ["CONTENT_TYPE_WRONG", 415],
  ["CONTENT_ENCODING_WRONG", 415],
  ["ORIGIN_NOT_ALLOWED", 403],
  ["PATH_UNKNOWN", 404],
  ["HTTP_METHOD_WRONG", 405],
  ["ENTRY_ERASED", 410],
]);

/** An error, and what was done all the same. */
export class PartlyDone extends Error {
  readonly done: Readonly<Record<string, unknown>>;

  constructor(cause: unknown, done: Readonly<Record<string, unknown>>) {
    super("a request was carried out in part", { cause });
    this.done = done;
  }
}

/**
 * Answers with what went wrong, for people and programs.
 * [Problem details](https://www.rfc-editor.org/rfc/rfc9457)
 */
export function problem(thrown: unknown): Response {
  const [error, more] = thrown instanceof PartlyDone ? [thrown.cause, thrown.done] : [thrown, {}];
  const told = toConnectError(error);
  const facts = error instanceof LedgerError ? error.facts : { reason: "INTERNAL" };
  const { retryAfterMs, ...known } = facts;
  const status = statuses.get(facts.reason) ?? codeToHttpStatus(told.code);
  const code = callCode(told);
  const body = { title: titleOf(code), status, detail: told.rawMessage, code, ...known, ...more };
  const text = JSON.stringify(body, (_, value: unknown) =>
    typeof value === "bigint" ? String(value) : value,
  );
  const headers = new Headers({
    "content-type": "application/problem+json",
    "cache-control": "no-store",
    ...challenge(status),
  });
  if (retryAfterMs !== undefined) headers.set("retry-after", String(Math.ceil(retryAfterMs / 1000)));
  return new Response(`${withoutControls(text)}\n`, { status, headers });
}

/** `next` is the path of the next page. */
export function jsonHeaders(next?: string): Record<string, string> {
  const headers = { "content-type": "application/json", "cache-control": "no-store" };
  return next === undefined ? headers : { ...headers, link: `<${next}>; rel="next"` };
}

/** Answers with JSON that ends a line of a terminal too. */
export function jsonAnswer(body: unknown, status = 200): Response {
  return new Response(`${safeJson(body)}\n`, { status, headers: jsonHeaders() });
}

/** Describes a route's answer in JSON. */
export function answersJson(schema: SchemaName, description: string, status = 200): Route["answers"] {
  return { [status]: { description, content: { "application/json": schema } } };
}

/** Tells if a client has what this tag stands for. [If-None-Match](https://www.rfc-editor.org/rfc/rfc9110#section-13.1.2) */
export function isKnown({ headers }: Request, etag: string): boolean {
  const tags = headers.get("if-none-match")?.split(",") ?? [];
  return tags.some((tag) => ["*", etag, `W/${etag}`].includes(tag.trim()));
}

/** Returns INVALID_ARGUMENT as "Invalid argument". */
function titleOf(code: string): string {
  const words = code.replaceAll("_", " ").toLowerCase();
  return words.charAt(0).toUpperCase() + words.slice(1);
}

/** Returns an entry as people read it, as one line of JSON. */
export function entryJson(stored: StoredEntry): string {
  return readableLine(decodeStored(stored), stored.contentHash);
}
