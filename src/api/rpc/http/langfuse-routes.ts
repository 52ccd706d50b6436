/**
 * What Langfuse's SDKs ask beside their traces and scores. They raise in the traced program if these calls fail.
 *
 * @module
 */

import { type LedgerError, quote } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import type { Pass } from "../../../record/access/pass.ts";
import type { Scope } from "../../../record/access/scopes.ts";
import { jsonHeaders, problem } from "./rest/answers.ts";
import { defaultPrefix, prefixHeader, prefixOf } from "./rest/otlp.ts";

/** A project stands for a prefix of contexts. Its id holds the prefix, because a link to a trace has nothing else. */
const defaultProject = "otel";
const prefixMark = "prefix-";

/** Answers `auth_check()`, and gives `get_trace_url()` its project. It tells only what the caller has sent, or has in its scopes. */
export function answerProjects(request: Request, pass: Pass): Response {
  try {
    const prefix = request.headers.get(prefixHeader) ? prefixOf(request) : likelyPrefix(pass);
    pass.demand(tracesUnder(prefix));
    const id =
      prefix === defaultPrefix ? defaultProject : prefixMark + Buffer.from(prefix).toString("base64url");
    const organization = { id: "converge-ledger", name: "Converge Ledger" };
    return Response.json(
      { data: [{ id, name: prefix, organization, metadata: {} }] },
      { headers: jsonHeaders() },
    );
  } catch (error) {
    return problem(error);
  }
}

/** A program may give the prefix to its exporter alone. A tenant's exporter writes below its own scope. */
function likelyPrefix(pass: Pass): string {
  const own = pass.caller.scopes.map(({ id }) => {
    if (/(?:^|\/)traces\/$/.test(id)) return id.slice(0, -"traces/".length);
    return id.endsWith(defaultPrefix) ? id : id + defaultPrefix;
  });
  return [defaultPrefix, ...own].find((prefix) => pass.may(tracesUnder(prefix))) ?? defaultPrefix;
}

function tracesUnder(prefix: string): Scope {
  return { verb: "append", id: `${prefix}traces/`, isPrefix: true };
}

/** The SDKs need a version. Like `/healthz`, this does not tell a stranger ours. */
export function answerHealth(): Response {
  return Response.json({ status: "OK", version: "converge-ledger" }, { headers: jsonHeaders() });
}

/**
 * Leads from `/project/ID/traces/TRACE` to the console. It looks nothing up, so it reveals nothing, and works before the trace has
 * arrived. The id of a project of Langfuse itself, which a program may have in its settings, means the default prefix.
 */
export function toTrace(path: string): Response | undefined {
  const [, project = "", traceId] = /^\/project\/([^/]+)\/traces\/([\da-fA-F]{32})$/.exec(path) ?? [];
  if (traceId === undefined) return undefined;
  const prefix = project.startsWith(prefixMark)
    ? Buffer.from(project.slice(prefixMark.length), "base64url").toString()
    : defaultPrefix;
  const contextId = `${prefix}traces/${traceId.toLowerCase()}`;
  // Relative, because a proxy may serve the ledger below a path.
  const location = `../../../console/c/${encodeURIComponent(contextId)}?view=trace`;
  return new Response(null, { status: 302, headers: { location, "cache-control": "no-store" } });
}

/** With the status 404, the SDKs do not retry, and use the fallback of a prompt. */
export function notOffered(path: string): LedgerError {
  return refused("PATH_UNKNOWN", `Converge Ledger does not have ${quote(path)} of Langfuse's API`, {
    remedy:
      "it takes traces and scores; keep prompts and datasets elsewhere, and read traces at /v1/conversations",
  });
}
