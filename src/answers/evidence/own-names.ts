/**
 * The operator's own attribute names on a page. They decide whose words a text is, so they count only under the operator's seal.
 *
 * @module
 */

import { namedIn, spelledFact } from "../../core/attribute-names.ts";
import { type Child, element } from "./markup.ts";
import type { Reading } from "./reading.ts";

/** Returns the contents of a paragraph for each service. */
export function namesParagraphsOf({ attributeNames = [] }: Reading<unknown>): Child[] {
  return attributeNames.map(({ service, names, groupings }) => {
    const { conversation: _current, ...others } = names;
    const conversations = new Set(groupings.flatMap(({ conversation }) => conversation || []));
    const all = [...Array.from(conversations, (each) => ["conversation", each] as const), ...namedIn(others)];
    return [
      "The traces of the service ",
      element("bdi", service),
      " are read with attribute names that the operator has chosen and signed: ",
      all.map(([fact, name], at) => [
        at === 0 ? "" : "; ",
        `${spelledFact(fact, " ")} from `,
        element("code", name),
      ]),
      ".",
    ];
  });
}
