/**
 * How the questions and answers of calls between nodes become protobuf messages, and values again.
 *
 * @module
 */

import {
  create,
  type DescMessage,
  fromBinary,
  type MessageInitShape,
  type MessageShape,
  toBinary,
} from "@bufbuild/protobuf";
import type { CallOptions, Peers } from "../peers/peers.ts";

export interface Codec<Value, Decoded = Value> {
  readonly encode: (value: Value) => Uint8Array;
  /** Throws if it is no message. */
  readonly decode: (bytes: Uint8Array) => Decoded;
}

/** A call as the node that asks sees it. */
export interface AskedCall<Input, Output> {
  readonly method: string;
  readonly question: Pick<Codec<Input>, "encode">;
  readonly answer: Pick<Codec<Output>, "decode">;
}

/** Likewise, and as the node that answers does. What was encoded by one is decoded by the other as the same value. */
export interface ForwardedCall<Input, Output> extends AskedCall<Input, Output> {
  readonly question: Codec<Input>;
  readonly answer: Codec<Output>;
}

/** Puts a call to a node that answers it itself. Rejects like `Peers.call`. */
export async function askNode<Input, Output>(
  peers: Peers,
  nodeId: string,
  call: AskedCall<Input, Output>,
  input: NoInfer<Input>,
  options: CallOptions,
): Promise<Output> {
  const request = { hops: 1, method: call.method, body: call.question.encode(input) };
  return call.answer.decode((await peers.call(nodeId, "forward", request, options)).body);
}

/** The fields of a message as plain data. Integers of 64 bits are numbers, except times and Lamport clocks, which need all bits. */
export type Plain<Value> = Value extends bigint
  ? number
  : Value extends Uint8Array | string | number | boolean | undefined
    ? Value
    : Value extends (infer Item)[]
      ? Plain<Item>[]
      : {
          [Name in FieldName<Value>]: Name extends `${string}Ns` | "lamport"
            ? Value[Name]
            : Plain<Value[Name]>;
        };

/** What a message is made of: any of its fields, with numbers or bigints for integers of 64 bits. */
export type Given<Value> = Value extends bigint
  ? number | bigint
  : Value extends Uint8Array | string | number | boolean | undefined
    ? Value
    : Value extends (infer Item)[]
      ? readonly Given<Item>[]
      : { readonly [Name in FieldName<Value>]?: Given<Value[Name]> | undefined };

type FieldName<Shape> = Exclude<keyof Shape, `$${string}`>;

/** Returns the codec of values that have the fields of a message. Other properties are not sent. */
export function plain<Schema extends DescMessage>(
  schema: Schema,
): Codec<Given<MessageShape<Schema>>, Plain<MessageShape<Schema>>> {
  return {
    encode: (fields) => toBinary(schema, create(schema, fields as MessageInitShape<Schema>)),
    decode: (bytes) => plainOf(fromBinary(schema, bytes)) as Plain<MessageShape<Schema>>,
  };
}

/** Returns the codec of values that have another shape than their message. */
export function mapped<Schema extends DescMessage, Value>(
  schema: Schema,
  toFields: (value: Value) => Given<MessageShape<Schema>>,
  toValue: (fields: Plain<MessageShape<Schema>>) => NoInfer<Value>,
): Codec<Value> {
  const { encode, decode } = plain(schema);
  return { encode: (value) => encode(toFields(value)), decode: (bytes) => toValue(decode(bytes)) };
}

function plainOf(value: unknown): unknown {
  if (typeof value === "bigint") return Number(value);
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
  if (Array.isArray(value)) return value.map(plainOf);
  const fields: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(value))
    if (!name.startsWith("$"))
      fields[name] = name.endsWith("Ns") || name === "lamport" ? field : plainOf(field);
  return fields;
}
