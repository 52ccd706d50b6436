/**
 * Imports spans and log records through the server's receiver, so they become the same entries as if they were sent live.
 *
 * @module
 */

import { asError } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { checkContextId } from "../../../core/validate.ts";
import { boundsOf } from "../../../api/otel/bounds.ts";
import { fromJson } from "../../../api/otel/from-json.ts";
import { layOut } from "../../../api/otel/layout.ts";
import type { Destination } from "../../../core/telemetry-destination.ts";
import type { Steps } from "../../../api/otel/message.ts";
import type { Signal } from "../../../api/otel/schema.ts";
import { isCallError } from "../../session.ts";
import type { ImportRun, InputRun } from "../import-source.ts";
import { LineError, type SourceRecord } from "../read/record.ts";
import { scoreRowsOf } from "./langfuse-rows.ts";
import { ScoreImport } from "./langfuse-scores.ts";
import { requestsOf, type TelemetryShape } from "./requests.ts";
import { type Receipt, sendRequest, type TellOnce } from "./send-request.ts";

export interface Telemetry {
  readonly telemetryShape: TelemetryShape;
  readonly records: AsyncIterable<SourceRecord>;
  /** True if nothing of it is to be stored. */
  readonly isSkipped?: boolean;
}

type Tell = (notice: string, message: string) => Promise<void>;

interface Decoded {
  readonly destinations: readonly Destination[];
  /** One for each span that the server will reject. */
  readonly problems: readonly string[];
}

/** Reads all records, and stores none. Throws {@link LineError}. */
export async function checkTelemetry(run: InputRun, input: Telemetry): Promise<void> {
  const { telemetryShape, isSkipped = false } = input;
  const prefix = prefixOf(run);
  async function* withoutScores(): AsyncGenerator<SourceRecord, void> {
    for await (const record of input.records)
      if (!isSkipped && (telemetryShape === "otlp" || scoreRowsOf(record.json) === undefined)) yield record;
  }
  for await (const { line, signal, json } of requestsOf(telemetryShape, withoutScores())) {
    run.session.signal.throwIfAborted();
    try {
      if (signal !== "metrics") decode(encodeUtf8(json), signal, prefix);
    } catch (error) {
      throw new LineError(line, asError(error).message, { cause: error });
    }
  }
}

function prefixOf({ options }: InputRun): string {
  return (options.prefix || "otel").replace(/\/?$/, "/");
}

/** Throws {@link LineError}. */
export async function importTelemetry(run: ImportRun, input: Telemetry, tellOnce: TellOnce): Promise<void> {
  if (input.isSkipped === true) {
    // Its end closes the file.
    for await (const _ of input.records) run.session.signal.throwIfAborted();
    return;
  }
  run.report.mayHaveChats = true;
  const prefix = prefixOf(run);
  const records =
    input.telemetryShape === "langfuse"
      ? new ScoreImport(run, prefix, tellOnce).takeFrom(input.records)
      : input.records;
  for await (const { line, signal, json } of requestsOf(input.telemetryShape, records)) {
    run.session.signal.throwIfAborted();
    const tell: Tell = (notice, message) => tellOnce(notice, line, message);
    try {
      if (signal === "metrics")
        await tell("metrics", "metrics are left out; the ledger stores traces and logs");
      else await importRequest(run, prefix, signal, encodeUtf8(json), tell);
    } catch (error) {
      if (isCallError(error)) throw error;
      throw new LineError(line, asError(error).message, { cause: error });
    }
  }
}

async function importRequest(
  run: ImportRun,
  prefix: string,
  signal: Signal,
  body: Uint8Array,
  tell: Tell,
): Promise<void> {
  const { session, options, totals, report } = run;
  const { destinations, problems } = decode(body, signal, prefix);
  const items = destinations.flatMap((destination) => destination.items);
  for (const destination of destinations) {
    totals.contexts.add(Buffer.from(destination.contextId).toString());
    report.traces.add(destination);
  }
  if (problems.length > 0) await tell("invalid-ids", `spans without valid ids are left out: ${problems[0]}`);
  if (items.some(({ stamp }) => stamp === ""))
    await tell(
      "timeless-logs",
      "log records without any time cannot be recognised, so each run adds them again",
    );

  const onRateLimit = (message: string): Promise<void> => tell("rate-limited", `waiting: ${message}`);
  const receipt: Receipt =
    options.dryRun === true
      ? { added: items.length, differing: 0, lost: problems.length, reason: "", replaced: 0 }
      : await sendRequest({ session, prefix, keepsSecrets: options.keepSecrets, onRateLimit }, signal, body);
  const refused = receipt.lost - problems.length;
  const { added } = receipt;
  totals.added += added;
  run.appender.countReplaced(receipt.replaced);
  totals.present += items.length - refused - added;
  if (refused > 0)
    throw new Error(`the server has refused ${refused} of ${items.length} records: ${receipt.reason}`);
  if (receipt.differing > 0)
    await tell("differing", "spans that are already stored with other contents stay as they are");
}

/** Reads a request as the server will. Throws LedgerError. */
function decode(body: Uint8Array, signal: Signal, prefix: string): Decoded {
  checkContextId(prefix);
  const { storedBytesMax } = boundsOf(limits.otlpRequestMibMax);
  const problems: string[] = [];
  const outcome = { reject: (_: number, problem: string): unknown => problems.push(problem) };
  const message = resultOf(fromJson(body, signal.request, storedBytesMax));
  return { destinations: resultOf(layOut(message, signal, prefix, outcome, storedBytesMax)), problems };
}

function resultOf<Result>(steps: Steps<Result>): Result {
  for (;;) {
    const step = steps.next();
    if (step.done) return step.value;
  }
}
