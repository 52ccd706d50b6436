/**
 * Attribute names as the JSON of an evidence file. Files rest on this form, so it may only grow.
 *
 * @module
 */

import { namedFactList, namedIn, type ServiceNames } from "../../core/attribute-names.ts";
import { asList, asObject, firstText } from "../../core/json-values.ts";

export function jsonOfNames(rows: readonly ServiceNames[]): object[] {
  return rows.map(({ service, prefix, names, groupings }) => ({
    service,
    prefix,
    names: Object.fromEntries(namedIn(names)),
    groupings: groupings.map(({ fromNs, conversation }) => [String(fromNs), conversation]),
  }));
}

/** A value of another type becomes an empty one, and so is not written again as it was. */
export function namesOfJson(json: unknown): ServiceNames[] {
  return asList(json).map((row) => {
    const { service, prefix, names, groupings } = asObject(row);
    const known = namedFactList.map((fact) => [fact, firstText(asObject(names)[fact])] as const);
    return {
      service: firstText(service) ?? "",
      prefix: firstText(prefix) ?? "",
      names: Object.fromEntries(namedIn(Object.fromEntries(known))),
      groupings: asList(groupings).map((grouping) => {
        const [fromNs, conversation] = asList(grouping);
        const digits = /^\d{1,20}$/.exec(firstText(fromNs) ?? "")?.[0] ?? "0";
        return { fromNs: BigInt(digits), conversation: firstText(conversation) ?? "" };
      }),
    };
  });
}

/** Returns the text that the operator's seal covers. No reading begins like it. The contexts keep former names from the files of later traces. */
export function sealedTextOf(rows: readonly ServiceNames[], contexts: readonly string[]): string {
  return `${JSON.stringify({ attributeNames: jsonOfNames(rows), contexts })}\n`;
}
