/**
 * Recognises the spans of web requests and database queries, which an application's general instrumentation sends beside its chats.
 *
 * @module
 */

import { attributeText, type TelemetryRecord } from "./telemetry-record.ts";

export interface Traffic {
  /** The same for all requests to one route or address. */
  readonly endpoint: string;
  /** False without a route or address, as for a request that has failed before it was routed. */
  readonly hasTarget: boolean;
  /** True for a request with another method than GET, HEAD or OPTIONS. */
  readonly sendsData: boolean;
  /** True for such a request that the service has received. */
  readonly isSubmission: boolean;
}

/** Each in the current and the earlier conventions. An ASGI server also has a span for each piece that it receives or sends. */
const methodNames = ["http.request.method", "http.method"];
const otherNames = ["db.system.name", "db.system", "asgi.event.type"];
export const trafficAttributes: readonly string[] = [...methodNames, ...otherNames];

const readingMethods: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);
const clientSpanKind = 3;

/** Takes a span that is no call of a model, an agent or a tool. */
export function trafficOf({ record, attributes }: TelemetryRecord): Traffic | undefined {
  if (!trafficAttributes.some((name) => name in attributes)) return undefined;
  const method = attributeText(attributes, methodNames);
  const isSent = record["kind"] === clientSpanKind;
  const target = attributeText(attributes, isSent ? ["url.full", "http.url"] : ["http.route"]);
  const sendsData = method !== undefined && !readingMethods.has(method);
  return {
    endpoint: `${method ?? ""} ${target?.split("?", 1)[0] ?? ""}`,
    hasTarget: Boolean(target),
    sendsData,
    isSubmission: sendsData && !isSent,
  };
}
