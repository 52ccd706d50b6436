/**
 * The reasons why a reading may lack something that happened. The list, `show`, sums and evidence name them.
 *
 * @module
 */

import type { Fact } from "./formats/sender-guide.ts";

export interface Caveat {
  /**
   * `cut`: the sender shortened or dropped values. `encrypted`: values are encrypted or pickled. `unknown`: the format is not
   * understood. `missing`: the sender does not record something, or has removed it. `shared`: it holds the chats of unrelated users.
   */
  readonly kind: "cut" | "encrypted" | "unknown" | "missing" | "shared";
  /**
   * The cause, and a colon with the remedy if one is known, without a full stop. It has no stored text and no count, so that equal causes merge.
   * Evidence carries it: after a change of a released text, files that have it are read differently.
   */
  readonly text: string;
  /** True if calls or tokens may be lacking, and not only words. */
  readonly affectsSums: boolean;
  /** Set if it says that the conversation lacks this fact. With `hasSetting` the cause is not known, and a setting may be the remedy. */
  readonly lack?: { readonly fact: Fact; readonly hasSetting?: true };
}

/** Returns each caveat once, in the order of their first appearance. */
export function distinctCaveats(caveats: Iterable<Caveat>): Caveat[] {
  return [...new Map(Array.from(caveats, (caveat) => [caveat.text, caveat])).values()];
}
