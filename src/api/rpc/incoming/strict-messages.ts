/**
 * Requests of which nothing may be ignored or guessed, because a lost field would erase or disclose more.
 *
 * @module
 */

import type { DescMessage, JsonValue, Message } from "@bufbuild/protobuf";
import { type LedgerError, quote } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import {
  EraseConversationsRequestSchema,
  EraseRequestSchema,
  ExportUserRequestSchema,
} from "../../../gen/converge/ledger/v1/erasure_pb.ts";

const strictMessages: ReadonlySet<DescMessage> = new Set([
  EraseConversationsRequestSchema,
  ExportUserRequestSchema,
]);

/** Throws INVALID_ARGUMENT for an unknown name, and for null, which protobuf takes for a missing field. */
export function checkStrictJson(json: JsonValue, desc: DescMessage): void {
  if (!strictMessages.has(desc) || typeof json !== "object" || json === null) return;
  for (const [name, value] of Object.entries(json)) {
    const field = desc.fields.find((each) => each.name === name || each.jsonName === name);
    if (field === undefined) throw unknownField(desc, name);
    if (value === null)
      throw refused("MESSAGE_MALFORMED", `${name} is null`, {
        field: field.name,
        remedy: "give a value, or leave it out",
      });
  }
}

/** Throws INVALID_ARGUMENT if a name of an Erase was ignored, such as a misspelled end of its range. */
export function checkIgnored([first]: readonly string[], desc: DescMessage): void {
  if (first !== undefined && desc === EraseRequestSchema) throw unknownField(desc, first);
}

/** Throws INVALID_ARGUMENT for an unknown field number, such as a newer client's filter. */
export function checkStrictBinary({ $unknown: [first] = [] }: Message, desc: DescMessage): void {
  if (first !== undefined && strictMessages.has(desc)) throw unknownField(desc, String(first.no));
}

function unknownField(desc: DescMessage, name: string): LedgerError {
  return refused("MESSAGE_MALFORMED", `${desc.name} has no field ${quote(name)}`, {
    field: name.slice(0, 64),
    remedy: `use only ${desc.fields.map(({ jsonName }) => jsonName).join(", ")}`,
  });
}
