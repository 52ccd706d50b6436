/**
 * Spans and requests of OTLP in JSON.
 *
 * @module
 */

export type Attributes = Readonly<Record<string, string | number | readonly string[]>>;

export interface SpanFields {
  readonly name: string;
  readonly kind: keyof typeof spanKinds;
  readonly startMs: number;
  readonly endMs: number;
  readonly attributes: Attributes;
  /** The message of the span's failure. */
  readonly error?: string | undefined;
}

const spanKinds = { internal: 1, client: 3 } as const;
const errorStatus = 2;

/** Returns the span without its ids. */
export function otlpSpan({ name, kind, startMs, endMs, attributes, error }: SpanFields): object {
  return {
    name,
    kind: spanKinds[kind],
    startTimeUnixNano: `${startMs}000000`,
    endTimeUnixNano: `${endMs}000000`,
    attributes: keyValues(attributes),
    ...(error !== undefined && { status: { code: errorStatus, message: error } }),
  };
}

export function otlpRequest(resource: Attributes, scope: string, spans: readonly object[]): object {
  const scopeSpans = [{ scope: { name: scope }, spans }];
  return { resourceSpans: [{ resource: { attributes: keyValues(resource) }, scopeSpans }] };
}

function keyValues(attributes: Attributes): object[] {
  return Object.entries(attributes).map(([key, value]) => ({ key, value: anyValue(value) }));
}

function anyValue(value: Attributes[string]): object {
  if (typeof value === "string") return { stringValue: value };
  if (typeof value !== "number") return { arrayValue: { values: value.map(anyValue) } };
  return Number.isInteger(value) ? { intValue: value } : { doubleValue: value };
}
