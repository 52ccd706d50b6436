/**
 * The changes of the operator's attribute names, as requests give them and as entries store them.
 *
 * @module
 */

import {
  type AttributeNames,
  attributesOfConversation,
  type NamedFact,
  namedFactList,
  namedIn,
  type ServiceNames,
  serviceKeyOf,
  spelledFact,
} from "../../core/attribute-names.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { asObject } from "../../core/json-values.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { hashMark } from "../../core/trace-contexts.ts";
import { utf8Length } from "../../core/utf8.ts";

export type NamedService = Pick<ServiceNames, "service" | "prefix">;

export type NameChange = NamedService &
  (
    | { readonly action: "set"; readonly names: AttributeNames }
    | { readonly action: "remove"; readonly facts: readonly NamedFact[] }
    /** All stored traces have the pointers for `conversation`. */
    | { readonly action: "regroup"; readonly conversation: string }
  );

const unprintable = /[\p{Cc}\p{Cs}]/u;

/** Throws INVALID_ARGUMENT, like the next three. */
export function checkedService(unchecked: unknown): NamedService {
  const { service, prefix = "" } = asObject(unchecked);
  if (typeof service !== "string" || service === "" || serviceKeyOf(service).endsWith(hashMark))
    throw invalid(
      "service",
      service,
      "is no service.name",
      'give one of up to 256 bytes, as "senders" lists it',
    );
  const limit = limits.otlpPrefixBytesMax;
  if (typeof prefix !== "string" || utf8Length(prefix) > limit || /[*\p{Cc}\p{Cs}]/u.test(prefix))
    throw invalid(
      "prefix",
      prefix,
      "is no prefix of traces",
      "give the sender's Ledger-Prefix, or none",
      limit,
    );
  return { service, prefix: prefix === "" || prefix.endsWith("/") ? prefix : `${prefix}/` };
}

/** Leaves out empty names. */
export function checkedNames(unchecked: unknown): AttributeNames {
  const given = asObject(unchecked);
  const names: Partial<Record<NamedFact, string>> = {};
  for (const fact of namedFactList)
    if (given[fact] !== undefined && given[fact] !== "") names[fact] = checkedName(fact, given[fact]);
  if (namedIn(names).length > 0) return names;
  throw refused("PARAMETER_INVALID", "no attribute is named", {
    field: "names",
    remedy: `name the attribute of at least one of these: ${factsText()}`,
  });
}

/** Takes any spelling, such as `input-tokens`. No fact stands for all. */
export function checkedFacts(unchecked: unknown): NamedFact[] {
  const given: readonly unknown[] = Array.isArray(unchecked) ? unchecked : [];
  const facts = given.map((name) => {
    const plain = String(name).replaceAll(/[-_]/g, "").toLowerCase();
    const fact = namedFactList.find((each) => each.toLowerCase() === plain);
    if (fact === undefined) throw invalid("facts", name, "is unknown", `give some of these: ${factsText()}`);
    return fact;
  });
  return [...new Set(facts.length > 0 ? facts : namedFactList)];
}

/** Takes the key and the value of an entry. */
export function checkedChange(action: string, value: unknown): NameChange | undefined {
  const { names, facts, conversation } = asObject(value);
  const target = checkedService(value);
  if (action === "set") return { ...target, action, names: checkedNames(names) };
  if (action === "remove") return { ...target, action, facts: checkedFacts(facts) };
  return action === "regroup" && typeof conversation === "string"
    ? { ...target, action, conversation }
    : undefined;
}

export function isRowOf({ service, prefix }: NamedService, row: NamedService): boolean {
  return row.service === service && row.prefix === prefix;
}

/** `atNs` is the time of the change's entry. A row without names stays while stored traces are grouped by former ones. */
export function withChange(rows: readonly ServiceNames[], change: NameChange, atNs: bigint): ServiceNames[] {
  const { service, prefix } = change;
  const before = rows.find((row) => isRowOf(change, row)) ?? { service, prefix, names: {}, groupings: [] };
  const row = changedRow(before, change, atNs);
  const others = rows.filter((each) => each !== before);
  return namedIn(row.names).length + row.groupings.length === 0 ? others : [...others, row];
}

function changedRow(row: ServiceNames, change: NameChange, atNs: bigint): ServiceNames {
  const { conversation: former = "" } = row.names;
  if (change.action === "regroup") {
    // Another change has overtaken it.
    if (change.conversation !== former) return row;
    return { ...row, groupings: former === "" ? [] : [{ fromNs: 0n, conversation: former }] };
  }
  const names: AttributeNames = Object.fromEntries(
    change.action === "set"
      ? namedIn({ ...row.names, ...change.names })
      : namedIn(row.names).filter(([fact]) => !change.facts.includes(fact)),
  );
  const { conversation = "" } = names;
  const groupings =
    conversation === former ? row.groupings : [...row.groupings, { fromNs: atNs, conversation }];
  return { ...row, names, groupings };
}

function checkedName(fact: NamedFact, name: unknown): string {
  const field = spelledFact(fact, "_");
  const parts = fact === "conversation" ? attributesOfConversation(String(name)) : [String(name)];
  const [bytesMax, partsMax] = [limits.attributeNameBytesMax, limits.combinedAttributesMax];
  if (parts.length > partsMax)
    throw invalid(field, name, `combines more than ${partsMax} attributes`, "combine fewer", partsMax);
  const isName = (part: string): boolean =>
    part !== "" && part === part.trim() && utf8Length(part) <= bytesMax && !unprintable.test(part);
  if (typeof name === "string" && parts.every(isName)) return name;
  const remedy = `give a name of up to ${bytesMax} bytes, such as app.user_id, without spaces around it`;
  throw invalid(field, name, "is no name of an attribute", remedy, bytesMax);
}

function factsText(): string {
  return namedFactList.map((fact) => spelledFact(fact, "-")).join(", ");
}

function invalid(field: string, given: unknown, fault: string, remedy: string, limit?: number): LedgerError {
  const value = (typeof given === "string" ? given : "").slice(0, 64).toWellFormed();
  return refused("PARAMETER_INVALID", `${field} ${quote(value)} ${fault}`, {
    field,
    value,
    remedy,
    ...(limit !== undefined && { limit }),
  });
}
