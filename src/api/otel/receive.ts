/**
 * Answers the export requests of OpenTelemetry, and the score calls of Langfuse. Loaded with the first of them.
 *
 * @module
 */

import { noNames } from "../../core/attribute-names.ts";
import type { Pass } from "../../record/access/pass.ts";
import { onContext } from "../../record/access/scopes.ts";
import { quote } from "../../core/errors.ts";
import { shares } from "../../core/memory-shares.ts";
import type { Log } from "../../core/log.ts";
import { refused } from "../../core/reasons.ts";
import type { LateRecordParts } from "../../record/erasure/late-record-parts.ts";
import { type ByteAccount, ByteBudget } from "../rpc/byte-budget.ts";
import { methodWrong } from "../rpc/http/refusals.ts";
import { metadataHeader } from "../rpc/http/rest/append.ts";
import { otlpEncoding, prefixHeader, prefixOf, projectOf, scorePaths } from "../rpc/http/rest/otlp.ts";
import type { Receiver } from "../rpc/http/rest/route.ts";
import { nextTurn } from "../../system/tasks/next-turn.ts";
import { LossLog } from "../rpc/loss-log.ts";
import { withRulesApplied } from "./agent-secrets.ts";
import { free, readBody } from "./body.ts";
import { type Bounds, boundsOf } from "./bounds.ts";
import { deliver } from "./delivery.ts";
import { fromJson } from "./from-json.ts";
import { fromProtobuf } from "./from-protobuf.ts";
import { secretsHeader } from "./import-headers.ts";
import { LateRecords } from "../../answers/erasure/late/late-records.ts";
import { layOut, listsOf } from "./layout.ts";
import { ListedTraces } from "./listed-traces.ts";
import type { Destination } from "../../core/telemetry-destination.ts";
import type { Message, Steps } from "./message.ts";
import { Outcome } from "./outcome.ts";
import { Projects } from "./projects.ts";
import { RedactionThreads } from "./redaction-threads.ts";
import { logs, type Signal, traces } from "./schema.ts";

export function createReceiver(
  requestMib: number,
  log: Pick<Log, "warn">,
  parts: LateRecordParts,
  keepsByDefault: boolean = false,
): Receiver {
  const bounds = boundsOf(requestMib);
  // Apart from the budget of other requests, so that telemetry cannot crowd them out.
  const budget = ByteBudget.scaled(
    Math.floor((bounds.heldBytesMax * shares.otlpPercent) / 100),
    bounds.heldBytesMax,
    "OpenTelemetry requests",
  );
  const losses = new LossLog(log);
  const late = new LateRecords(parts);
  const listed = new ListedTraces(parts.ledger);
  const projects = new Projects(parts.ledger);
  const threads = new RedactionThreads();
  return async (request, path, pass) => {
    if (path.endsWith("/metrics"))
      throw refused("PATH_UNKNOWN", "the ledger stores traces and logs, but no metrics", {
        remedy:
          "set OTEL_METRICS_EXPORTER=none, or send them elsewhere with OTEL_EXPORTER_OTLP_METRICS_ENDPOINT; in Codex remove metrics_exporter; the server's own metrics are at /metrics",
      });
    if (request.method !== "POST") throw methodWrong(request.method, "send a POST");
    using account = budget.of(pass.caller).open();
    if (scorePaths.includes(path)) {
      const { answerIngestion, answerScores } = await import("./langfuse-receiver.ts");
      const answer = path.endsWith("/scores") ? answerScores : answerIngestion;
      const call = { pass, unguarded: parts, prefix: prefixOf(request), signal: request.signal, losses };
      return await answer(call, await readBody(request, account, bounds.requestBytesMax));
    }
    const signal = path.endsWith("/logs") ? logs : traces;
    const outcome = new Outcome();
    try {
      const keepsSecrets = secretsChoiceOf(request) ?? keepsByDefault;
      const destinations = await readDestinations(
        request,
        { signal, outcome, account, bounds, losses, projects, pass },
        parts,
      );
      for (const destination of destinations)
        for (const id of [destination.contextId, ...listsOf(destination)])
          pass.demand(onContext("append", id));
      const prepared = await withRulesApplied(destinations, {
        threads,
        keepsSecrets,
        account,
        signal: request.signal,
      });
      const askForRepair = (): void =>
        parts.onInterrupted?.(
          prepared.flatMap(({ contextId, traceId }) => (traceId === "" ? [] : [contextId])),
        );
      using _ = parts.onDelivery?.();
      await deliver(
        prepared,
        { ledger: pass.ledger, late, listed, onContinued: parts.onContinued, unguarded: parts.ledger },
        outcome,
        request.signal,
      ).catch((error: unknown) => {
        askForRepair();
        throw error;
      });
      if (outcome.lacksPointers) askForRepair();
    } catch (error) {
      losses.refused(error, performance.now());
      throw error;
    }
    warnOfUnused(request, outcome);
    return outcome.answer(request, signal);
  };
}

interface Reading {
  readonly signal: Signal;
  readonly outcome: Outcome;
  readonly account: ByteAccount;
  readonly bounds: Bounds;
  readonly losses: LossLog;
  readonly projects: Projects;
  readonly pass: Pass;
}

/** Only the payloads outlive this function, so the body and the decoded message can be collected during the appends. */
async function readDestinations(
  request: Request,
  reading: Reading,
  { attributeNames }: LateRecordParts,
): Promise<Destination[]> {
  const { signal, outcome, account, bounds, losses, projects, pass } = reading;
  const decode = decoderOf(request);
  const prefix = prefixOf(request);
  const body = await readBody(request, account, bounds.requestBytesMax);
  const message = await inTurns(decode(body, signal.request, bounds.storedBytesMax), account);
  const [resources] = signal.lists;
  if (!(resources in message) && !isEmptyRequest(body)) {
    outcome.reject(0, `nothing was stored, because the request has no ${resources}; check the path`);
    losses.lost("OTLP_SIGNAL_WRONG", performance.now());
  }
  // The payloads are counted as they are made, in place of their estimate.
  account.add(-body.length);
  free(body);
  const names = (await attributeNames?.load()) ?? noNames;
  const sender = { pass, prefix, project: projectOf(request) };
  const changed = await projects.attributesFor((message[resources] ?? []) as Message[], sender);
  return await inTurns(
    layOut(message, signal, prefix, outcome, bounds.storedBytesMax, names, changed),
    account,
  );
}

/** Returns true to keep the secrets of coding agents, and undefined if the sender does not choose. */
function secretsChoiceOf({ headers }: Request): boolean | undefined {
  const choice = headers.get(secretsHeader);
  if (choice === null) return undefined;
  if (choice === "keep" || choice === "remove") return choice === "keep";
  throw refused("PARAMETER_INVALID", `${secretsHeader} is ${quote(choice)}`, {
    field: secretsHeader,
    value: choice.slice(0, 64),
    remedy: "send keep or remove, or leave the header out",
  });
}

/** A refusal would cost the records, so parameters of other routes get a warning. */
function warnOfUnused({ url, headers }: Request, outcome: Outcome): void {
  if (/\?./.test(url))
    outcome.reject(0, `the query of the address is not used; to choose contexts, send ${prefixHeader}`);
  if (headers.keys().some((name) => name.startsWith(metadataHeader)))
    outcome.reject(0, "Ledger-Meta headers are not stored here; use attributes of the resource");
}

/** Unknown fields must be ignored, so a request with nothing else gets a warning, but one that is just empty does not. */
function isEmptyRequest(body: Uint8Array): boolean {
  if (body.length > 64) return false;
  const text = new TextDecoder().decode(body).replaceAll(/\s/g, "");
  return /^(?:\{(?:"resource\w+":(?:\[\]|null))?\})?$/.test(text);
}

function decoderOf(request: Request): typeof fromJson {
  const encoding = otlpEncoding(request);
  if (encoding !== undefined) return encoding === "json" ? fromJson : fromProtobuf;
  const type = request.headers.get("content-type") ?? "";
  throw refused("CONTENT_TYPE_WRONG", `the content-type ${quote(type)} is not one of OTLP`, {
    field: "content-type",
    value: type.slice(0, 64),
    remedy: "send application/x-protobuf or application/json",
  });
}

async function inTurns<Result>(steps: Steps<Result>, account: ByteAccount): Promise<Result> {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
    account.add(step.value);
    await nextTurn();
  }
}
