import { encodeUtf8 } from "../../core/utf8.ts";
import { typeName } from "../../core/readable-payload.ts";
import type { Fields } from "./record-fields.ts";

export type ShapeName = "records" | "messages" | "conversations" | "claude" | "agent" | "entries";

/**
 * How a record is compared with stored entries. The records of a `chat` or a `transcript` are all of their context, in order. The rows of
 * a `table` are like those of a `chat`, and are told apart by their times too.
 */
export type RecordKind = "record" | "message" | "chat" | "table" | "transcript";

/** An entry as its shape suggests it, before the flags are applied. */
export interface Draft {
  /** Undefined if neither the record nor the name of its file gives one. */
  readonly context: string | undefined;
  /** Stands before `context`, unless the user gives another prefix. */
  readonly prefix: string;
  readonly key: string;
  readonly payload: Uint8Array;
  readonly metadata: Readonly<Record<string, string>>;
  /** Undefined if only its place in the input tells the record from others. */
  readonly kind?: RecordKind;
  /** True if the shape has read the time itself, so that `metadata` has it if there is one. */
  readonly hasOwnTime?: boolean;
  /** The times under which another import may have stored the row, with more or less knowledge of the order of dates. */
  readonly otherTimes?: readonly string[];
  /** True if the id of the conversation is so short that another file may give it to another one. */
  readonly mayShareId?: boolean;
  /** The payload that version 0.4.0 stored, if that differs. */
  readonly formerJson?: string | undefined;
  /** Of the record or the message. */
  readonly fields: Fields;
  /** Of the conversation around a message. */
  readonly outer?: Fields;
}

/** Returns the entries of the next record of an input. Throws an Error that says why the record does not fit. */
export type Shape = (json: string) => Iterable<Draft>;

/** Objects and arrays are recognised as JSON without a type. */
export function jsonContents(json: string): Pick<Draft, "payload" | "metadata"> {
  return {
    payload: encodeUtf8(json),
    metadata: /^[[{]/.test(json) ? {} : { [typeName]: "application/json" },
  };
}
