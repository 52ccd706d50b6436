/**
 * Narrows a scan to the records that may name a user. Any of many attributes may do so, which no filter of a scan can say.
 *
 * @module
 */

import { attributeValue } from "../../core/span-conversation.ts";
import { equalityTerms, overflowTerm } from "../../indexes/search/documents/terms.ts";
import type { CallerIndex } from "../../indexes/search/index-port.ts";
import { namesOf } from "../../readers/formats/otel/dialects.ts";

export function indexOfUserRecords(index: CallerIndex, user: string): CallerIndex | undefined {
  const quoted = JSON.stringify(user);
  const terms = new Set<string>();
  for (const name of [...namesOf("user"), ...namesOf("pseudonym")])
    for (const field of [`json.attributes.${name}`, `json.resource.attributes.${name}`]) {
      // Some tracers write the value as JSON.
      const values = attributeValue({ [name]: quoted }, name) === user ? [user, quoted] : [user];
      const ofField = equalityTerms({ field, values });
      if (ofField === undefined) return undefined;
      for (const term of ofField) terms.add(term);
    }
  // Most spans of long chats have more fields than the index takes. The catalog knows their users, so only such log records are read.
  const exact = [...terms].filter((term) => term !== overflowTerm);
  const required = [[...terms], [...exact, ...(equalityTerms({ field: "key", values: ["log"] }) ?? [])]];
  return {
    costEntries: 0,
    locate: (contexts, conditions, signal) => index.locate(contexts, { ...conditions, required }, signal),
  };
}
