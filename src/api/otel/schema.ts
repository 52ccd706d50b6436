/**
 * The fields of OTLP requests that are stored, in the order in which they are stored.
 * [OTLP](https://opentelemetry.io/docs/specs/otlp/)
 *
 * @module
 */

export type Scalar =
  "text" | "id" | "bytes" | "bool" | "uint32" | "enum" | "int64" | "fixed32" | "fixed64" | "double";

export interface Field {
  readonly name: string;
  readonly number: number;
  readonly type: Scalar | Shape;
  readonly isRepeated: boolean;
}

/** A type of message. Its fields are found by their number, and by their names in JSON. */
export interface Shape {
  readonly fields: Field[];
  readonly find: Map<number | string, Field>;
}

type Rows = Readonly<Record<string, readonly [number: number, type: Scalar | Shape, repeated?: "repeated"]>>;

function shape(rows: Rows, into: Shape = { fields: [], find: new Map() }): Shape {
  for (const [name, [number, type, repeated]] of Object.entries(rows)) {
    const field = { name, number, type, isRepeated: repeated !== undefined };
    into.fields.push(field);
    for (const key of [number, name, name.replace(/[A-Z]/g, "_$&").toLowerCase()]) into.find.set(key, field);
  }
  return into;
}

export const anyValue: Shape = shape({
  stringValue: [1, "text"],
  boolValue: [2, "bool"],
  intValue: [3, "int64"],
  doubleValue: [4, "double"],
  bytesValue: [7, "bytes"],
});
export const keyValue: Shape = shape({ key: [1, "text"], value: [2, anyValue] });
export const arrayValue: Shape = shape({ values: [1, anyValue, "repeated"] });
export const keyValueList: Shape = shape({ values: [1, keyValue, "repeated"] });
shape({ arrayValue: [5, arrayValue], kvlistValue: [6, keyValueList] }, anyValue);

function attributesAt(number: number): Rows {
  return { attributes: [number, keyValue, "repeated"], droppedAttributesCount: [number + 1, "uint32"] };
}

const event = shape({ name: [2, "text"], timeUnixNano: [1, "fixed64"], ...attributesAt(3) });
const link = shape({
  traceId: [1, "id"],
  spanId: [2, "id"],
  traceState: [3, "text"],
  ...attributesAt(4),
  flags: [6, "fixed32"],
});

export const span: Shape = shape({
  name: [5, "text"],
  traceId: [1, "id"],
  spanId: [2, "id"],
  parentSpanId: [4, "id"],
  kind: [6, "enum"],
  startTimeUnixNano: [7, "fixed64"],
  endTimeUnixNano: [8, "fixed64"],
  status: [15, shape({ code: [3, "enum"], message: [2, "text"] })],
  ...attributesAt(9),
  events: [11, event, "repeated"],
  droppedEventsCount: [12, "uint32"],
  links: [13, link, "repeated"],
  droppedLinksCount: [14, "uint32"],
  traceState: [3, "text"],
  flags: [16, "fixed32"],
});

export const logRecord: Shape = shape({
  eventName: [12, "text"],
  severityText: [3, "text"],
  body: [5, anyValue],
  ...attributesAt(6),
  severityNumber: [2, "enum"],
  timeUnixNano: [1, "fixed64"],
  observedTimeUnixNano: [11, "fixed64"],
  traceId: [9, "id"],
  spanId: [10, "id"],
  flags: [8, "fixed32"],
});

export interface Signal {
  readonly request: Shape;
  /** The names of the lists that lead from a request to its records. */
  readonly lists: readonly [resources: string, scopes: string, records: string];
  /** Of its entries. */
  readonly key: "span" | "log";
  /** The name of the count in a partial success. */
  readonly rejected: string;
}

function requestOf(record: Shape, ...lists: Signal["lists"]): Pick<Signal, "request" | "lists"> {
  const [resources, scopes, records] = lists;
  const scope = shape({ name: [1, "text"], version: [2, "text"], ...attributesAt(3) });
  const ofScope = shape({ scope: [1, scope], [records]: [2, record, "repeated"], schemaUrl: [3, "text"] });
  const ofResource = shape({
    resource: [1, shape(attributesAt(1))],
    [scopes]: [2, ofScope, "repeated"],
    schemaUrl: [3, "text"],
  });
  return { request: shape({ [resources]: [1, ofResource, "repeated"] }), lists };
}

export const traces: Signal = {
  ...requestOf(span, "resourceSpans", "scopeSpans", "spans"),
  key: "span",
  rejected: "rejectedSpans",
};
export const logs: Signal = {
  ...requestOf(logRecord, "resourceLogs", "scopeLogs", "logRecords"),
  key: "log",
  rejected: "rejectedLogRecords",
};

/** OTLP asks for numbers, but general protobuf libraries write these names. */
export const enumNumbers: ReadonlyMap<string, number> = new Map(
  Object.entries({
    SPAN_KIND: ["UNSPECIFIED", "INTERNAL", "SERVER", "CLIENT", "PRODUCER", "CONSUMER"],
    STATUS_CODE: ["UNSET", "OK", "ERROR"],
    SEVERITY_NUMBER: [
      "UNSPECIFIED",
      ...["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL"].flatMap((level) =>
        ["", "2", "3", "4"].map((step) => level + step),
      ),
    ],
  }).flatMap(([type, names]) => names.map((name, number) => [`${type}_${name}`, number] as const)),
);
