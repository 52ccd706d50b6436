/**
 * Plain HTTP, for curl and everything that has no client: text and JSON in, JSON that people read out. The table of routes is what
 * the server matches, and what `/v1/openapi.json` describes.
 *
 * @module
 */

import { conversationCall } from "../../../../answers/conversation-call.ts";
import { refused } from "../../../../core/reasons.ts";
import { quote } from "../../../../core/errors.ts";
import { checkContextId } from "../../../../core/validate.ts";
import type { CallCode, Metrics, Operation } from "../../../../core/metrics.ts";
import { callCode, toConnectError } from "../../connect-error.ts";
import { afterBody, BodyReader } from "../received-body.ts";
import { unescaped } from "../query.ts";
import { methodWrong, plainText, withAllow } from "../refusals.ts";
import { appendEntry, appendParameters, appendLines, refuseForeignPage } from "./append.ts";
import { noteSubjects } from "./asked-subjects.ts";
import { attributeRoutes } from "./attribute-routes.ts";
import { feedbackRoutes } from "./feedback-routes.ts";
import { sendsLines, metadataPrefix, readParameters } from "./parameters.ts";
import { consumerRoutes } from "./consumer-routes.ts";
import { conversationRoutes } from "./conversation-routes.ts";
import { usageRoutes } from "./usage-routes.ts";
import { erasureRoutes } from "./erasure-routes.ts";
import { exportRoutes } from "./export-routes.ts";
import { overviewRoutes } from "./overview-routes.ts";
import { priceRoutes } from "./price-routes.ts";
import { searchRoutes } from "./search-routes.ts";
import { scanRoutes } from "./scan-routes.ts";
import { walkRoutes } from "./walk-routes.ts";
import { openApi } from "./openapi.ts";
import { otlpPath, otlpRefusal, scorePaths } from "./otlp.ts";
import { answersJson, jsonAnswer, PartlyDone, problem } from "./answers.ts";
import {
  contextsParameters,
  describeContext,
  entriesParameters,
  listContexts,
  readEntries,
  readPayloadOf,
} from "./read-entries.ts";
import type { Pass } from "../../../../record/access/pass.ts";
import { readingMethod } from "../../../../record/access/reading-methods.ts";
import { onContext } from "../../../../record/access/scopes.ts";
import type { Asked, Receiver, RestParts, Route } from "./route.ts";

export const routes: readonly Route[] = [
  {
    method: "GET",
    template: "/v1/contexts",
    operation: "ListContexts",
    name: "listContexts",
    summary: "List contexts by id, or by last change",
    parameters: contextsParameters,
    answers: answersJson("Contexts", "A page of contexts."),
    answer: listContexts,
  },
  {
    method: "GET",
    template: "/v1/contexts/{context}/entries",
    operation: "Get",
    runsLong: true,
    name: "readEntries",
    summary: "Read entries, oldest first unless asked otherwise",
    parameters: entriesParameters,
    answers: answersJson(
      "Entries",
      "A page of entries. With Accept: application/x-ndjson instead all entries that were asked for, one Entry a line.",
    ),
    answer: readEntries,
  },
  {
    method: "POST",
    template: "/v1/contexts/{context}/entries",
    operation: "Append",
    runsLong: true,
    name: "append",
    summary: "Append the body as one entry, or an entry for each of its lines",
    description: `The body may have any type but multipart. Metadata is given as headers Ledger-Meta-NAME, or as ${metadataPrefix}NAME= in the query.`,
    parameters: appendParameters,
    body: {
      "application/json": undefined,
      "text/plain": undefined,
      "application/octet-stream": undefined,
      "application/x-ndjson": "Line",
    },
    answers: {
      ...answersJson("Receipt", "It is on disk.", 201),
      ...answersJson("Receipt", "It was there before, by its idempotency key."),
    },
    answer: append,
  },
  {
    method: "GET",
    template: "/v1/contexts/{context}/entries/{sequence}",
    operation: "Get",
    name: "readPayload",
    summary: "Read the payload of one entry, as it was stored",
    parameters: [],
    answers: {
      200: { description: "The payload, with its own type.", content: { "*/*": undefined } },
      304: { description: "The client has it." },
    },
    answer: readPayloadOf,
  },
  ...walkRoutes,
  {
    method: "GET",
    template: "/v1/contexts/{context}",
    operation: "GetContext",
    name: "describeContext",
    summary: "Describe a context",
    parameters: [],
    answers: answersJson("Context", "The context."),
    answer: describeContext,
  },
  ...searchRoutes,
  ...scanRoutes,
  ...conversationRoutes,
  ...usageRoutes,
  ...erasureRoutes,
  ...exportRoutes,
  ...feedbackRoutes,
  ...overviewRoutes,
  ...consumerRoutes,
  ...priceRoutes,
  ...attributeRoutes,
];

async function append(asked: Asked): Promise<Response> {
  const { corsOrigins, request } = asked;
  refuseForeignPage(request, corsOrigins);
  refusePacked(request);
  return await (sendsLines(request) ? appendLines : appendEntry)(asked);
}

/** Payloads are kept as they come, and nothing would tell readers that one is packed. */
export function refusePacked({ headers }: Request, remedy?: string): void {
  const encoding = headers.get("content-encoding") ?? "identity";
  if (encoding.toLowerCase() === "identity") return;
  throw refused("CONTENT_ENCODING_WRONG", `the body is encoded with ${quote(encoding)}`, {
    field: "content-encoding",
    value: encoding.slice(0, 64),
    ...(remedy !== undefined && { remedy }),
  });
}

/** Answers a request by its path; returns undefined if no route has it. Never rejects. */
export type Rest = (request: Request, path: string, pass: Pass) => Promise<Response> | undefined;

export function createRest(parts: RestParts, keepOpen: (request: Request) => void): Rest {
  const { budget, answers, corsOrigins, consumers, conversationErasures, shutdown, searcher, walker, scans } =
    parts;
  const bodies = new BodyReader(budget);
  const shared = { corsOrigins, consumers, conversationErasures, shutdown, searcher, walker, scans, bodies };
  const matchers = routes.map((route) => ({ route, pattern: patternOf(route) }));
  const receive: Receiver = async (request, path, pass) => {
    refuseForeignPage(request, corsOrigins);
    return await parts.receiveOtlp(request, path, pass);
  };
  return (request, path, pass) =>
    answerTo(request, path, pass)?.then((answer) => (answer.ok ? answer : afterBody(request, answer)));

  function answerTo(request: Request, path: string, admitted: Pass): Promise<Response> | undefined {
    const method = request.method === "HEAD" ? "GET" : request.method;
    if (method === "GET" && path === "/") return Promise.resolve(frontPage(request));
    if (method === "GET" && path === "/v1/openapi.json")
      return Promise.resolve(jsonAnswer(openApi(routes, parts.version ?? "0.0.0")));
    if (otlpPath.test(path))
      return measured(
        parts.metrics,
        "AppendBatch",
        () => receive(request, path, admitted),
        (error) => otlpRefusal(request, error),
      );
    if (scorePaths.includes(path))
      return measured(parts.metrics, "AddFeedback", () => receive(request, path, admitted));
    const known = matchers.filter(({ pattern }) => pattern.test(path));
    const found = known.find(({ route }) => route.method === method);
    if (known.length === 0) return path.startsWith("/v1/") ? refusePath(path) : undefined;
    if (found === undefined) return refuseMethod(method, path, known);
    if (found.route.runsLong) keepOpen(request);
    return measured(parts.metrics, found.route.operation, () =>
      answer(found.route, found.pattern.exec(path) ?? []),
    );

    async function answer(route: Route, [, id = "", sequence]: readonly string[]): Promise<Response> {
      const isAppend = route.operation === "Append";
      const query = readParameters(request.url, route.parameters, isAppend);
      const isOfConsumer = route.template.includes("{consumer}");
      const contextId = isOfConsumer ? "" : unescaped("context_id", id);
      if (contextId !== "") checkContextId(contextId);
      const pass = admitted.reading(route.hasNoContents ? undefined : readingMethod(route.operation));
      noteSubjects(pass, contextId, query);
      // Before the body is read.
      if (isAppend) pass.demand(onContext("append", contextId));
      const { ledger, caller: holder } = pass;
      const response = await route.answer({
        ...shared,
        unguarded: parts.unguarded,
        prices: parts.prices,
        attributes: parts.attributes,
        pass,
        holder,
        budget: budget.of(holder),
        answers: answers.of(holder),
        ledger,
        request,
        path,
        contextId,
        sequence: Number(sequence),
        consumerName: isOfConsumer ? unescaped("name", id) : "",
        query,
        ownCommand: parts.ownCommand,
        scanCall: (signal = request.signal) => conversationCall(parts, pass, signal),
      });
      if (response.ok) pass.reads?.answered();
      return response;
    }
  }
}

/** Answers a call, and gives the metrics its outcome and its time. `refuse` answers what it throws. */
async function measured(
  metrics: Metrics,
  operation: Operation,
  answer: () => Promise<Response>,
  refuse = problem,
): Promise<Response> {
  const startMs = performance.now();
  let code: CallCode = "OK";
  try {
    return await answer();
  } catch (error) {
    code = callCode(toConnectError(error instanceof PartlyDone ? error.cause : error));
    return refuse(error);
  } finally {
    metrics.operation(operation, "http", code, (performance.now() - startMs) / 1000);
  }
}

/** Ids may have slashes, encoded or as they are. */
function patternOf({ template }: Route): RegExp {
  return new RegExp(
    `^${template.replace(/\{(?:context|consumer)\}/, "(.+)").replace("{sequence}", "([1-9][0-9]{0,15})")}$`,
  );
}

async function refusePath(path: string): Promise<Response> {
  const paths = [...new Set(routes.map(({ template }) => template))].join(", ");
  return problem(
    refused("PATH_UNKNOWN", `nothing is at ${quote(path)}`, {
      remedy: `there are ${paths}, /v1/contexts/{context}/watch, /v1/watch and /v1/openapi.json`,
    }),
  );
}

async function refuseMethod(
  method: string,
  path: string,
  known: readonly { readonly route: Route }[],
): Promise<Response> {
  const allowed = [...new Set(known.map(({ route }) => route.method))].join(", ");
  const remedy =
    method === "POST" && path.startsWith("/v1/contexts")
      ? `to append an entry, send it to ${entriesPath(path)}?key=facts`
      : `send ${allowed.replace(", ", " or ")}`;
  return withAllow(problem(methodWrong(method, remedy)), allowed);
}

/** Returns where entries of the context are appended that a path is about. */
function entriesPath(path: string): string {
  const [, context = "demo"] = /^\/v1\/contexts\/(.+?)(?:\/entries(?:\/[0-9]*)?)?\/*$/.exec(path) ?? [];
  return `/v1/contexts/${context}/entries`;
}

/** What the server says to people who open its address. */
function frontPage(request: Request): Response {
  if (request.headers.get("accept")?.startsWith("text/html,application/xhtml") === true) return toConsole();
  // Health checks of older proxies name no host.
  const base = URL.canParse(request.url) ? new URL(request.url).origin : "http://localhost:8080";
  const lines = [
    "Converge Ledger stores what happened in append-only contexts.",
    "",
    `Append:    curl -d '{"any":"json"}' '${base}/v1/contexts/demo/entries?key=facts'`,
    `Read:      curl '${base}/v1/contexts/demo/entries?last=20'`,
    `Search:    curl '${base}/v1/search?q=json'`,
    `Follow:    curl -N '${base}/v1/contexts/demo/watch?readable=true'`,
    "",
    `Console:   ${base}/console/`,
    `Contexts:  ${base}/v1/contexts`,
    `API:       ${base}/v1/openapi.json`,
    `Health:    ${base}/readyz`,
    `Metrics:   ${base}/metrics`,
    "",
  ];
  const isPage = (request.headers.get("accept") ?? "").includes("text/html");
  const headers = { ...plainText, vary: "accept" };
  if (!isPage) return new Response(lines.join("\n"), { headers });
  const body = lines.map((line) => linked(Bun.escapeHTML(line))).join("\n");
  const page = `<!doctype html><html lang="en"><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>Converge Ledger</title><style>:root{color-scheme:light dark}body{margin:2rem;font:1rem system-ui}pre{white-space:pre-wrap;font:.9rem ui-monospace,monospace}</style><h1>Converge Ledger</h1><pre>${body}</pre></html>\n`;
  const policy = "default-src 'none'; style-src 'unsafe-inline'";
  return new Response(page, {
    headers: { ...headers, "content-type": "text/html; charset=utf-8", "content-security-policy": policy },
  });
}

/** Makes a link of an address at the end of a line. */
function linked(line: string): string {
  return line.replace(/(?<=^[\w: ]+ )(https?:\/\/\S+)$/, '<a href="$1">$1</a>');
}

/** The address is relative, so that it holds behind a proxy that serves the ledger below a path. */
export function toConsole(): Response {
  return new Response(null, { status: 302, headers: { location: "console/", "cache-control": "no-store" } });
}
