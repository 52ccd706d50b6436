/**
 * Compares the reading of a file with that of today's readers. They may have changed in any way since the file was made, so nothing
 * that they do refuses a file: it can only leave the file unconfirmed.
 *
 * @module
 */

import { nameTableOf } from "../../core/attribute-names.ts";
import { asError } from "../../core/errors.ts";
import { shortened } from "../../core/json-view.ts";
import { isExtendedBy, isExtractExtendedBy } from "./additions.ts";
import type { Citation } from "./citation.ts";
import { uncitedTextsOf } from "./cite.ts";
import { differencesOf, extractDifferencesOf } from "./differences.ts";
import { type Disclosed, disclosedOf, type ProvenContext } from "./open.ts";
import { readDisclosed } from "./read-disclosed.ts";
import { type Reading, textsOf } from "./reading.ts";
import { withSameSpellings, withWholeAnswers } from "./spellings.ts";

/** Today's reading with its entries, or a sentence that says why there is none. */
export type Today =
  | { readonly reading: Reading; readonly disclosed: Disclosed }
  | { readonly reading?: undefined; readonly failure: string };

export interface Comparison {
  /** A sentence for each way in which today's readers disagree with the file. */
  readonly differences: readonly string[];
  /** True if all that the file says still holds, and it lacks at most facts and notices. Somebody may have taken those out. */
  readonly onlyAdds: boolean;
}

const agreement: Comparison = { differences: [], onlyAdds: true };

/** The seal on the attribute names must have been checked. */
export async function readToday(
  contexts: readonly ProvenContext[],
  { withEarlierWordings, attributeNames = [], extract }: Partial<Reading<unknown>>,
): Promise<Today> {
  const disclosed = disclosedOf(contexts);
  try {
    const read = await readDisclosed(disclosed, {
      withEarlierWordings,
      attributeNames: nameTableOf(attributeNames),
      isExtract: extract !== undefined,
    });
    return read === undefined
      ? { failure: "This version finds no conversation in the records." }
      : { reading: read.reading, disclosed };
  } catch (error) {
    return { failure: `This version cannot read the records: ${asError(error).message}.` };
  }
}

/** `version` is that of the file's page. A page of version 1 has no `cited`. */
export function compare(
  reading: Reading,
  cited: Reading<Citation> | undefined,
  today: Today,
  version: number,
): Comparison {
  if (today.reading === undefined) return { differences: [today.failure], onlyAdds: false };
  const [differ, isExtended] =
    reading.extract === undefined
      ? [differencesOf, isExtendedBy]
      : [extractDifferencesOf, isExtractExtendedBy];
  if (differ(reading, today.reading).length === 0) return agreement;
  const [listed, found] = withSameSpellings(reading, cited, today, version);
  const differences = differ(listed, found);
  if (differences.length === 0 || differ(listed, withWholeAnswers(found)).length === 0) return agreement;
  if (isExtended(listed, found)) return { differences, onlyAdds: true };
  const derived = new Set(Array.from(textsOf(found.messages), ({ text }) => text));
  const underived = new Set(Array.from(textsOf(listed.messages), ({ text }) => text)).difference(derived);
  const unchecked = Array.from(
    underived.intersection(new Set(cited && uncitedTextsOf(cited))),
    (text) =>
      `Not checked, because it cites no record, and this version does not derive it: ${shortened(text)}`,
  );
  return { differences: [...unchecked, ...differences], onlyAdds: false };
}
