/**
 * What a check says about the evidence of a conversation, on the command line and in the console.
 *
 * @module
 */

import { commonWords } from "../../proofs/tlog/in-words.ts";
import { signerName } from "../../proofs/tlog/verifier-key.ts";
import { element, type Markup } from "./markup.ts";
import { caveatsOf, recordOf } from "./page.ts";
import type { VerifiedConversation } from "./verify.ts";

export interface Report {
  readonly verdict: Markup;
  /** The conversation, drawn from the proven entries. */
  readonly record: Markup;
}

const pageWords = {
  same: ["", "The page that the file shows in a browser says the same."],
  differs: ["The file's page differs. ", "It was edited, or saved anew by a program."],
  earlier: ["Records verified, page not checked. ", "The file says that an earlier version has drawn it."],
  later: ["The file's page differs. ", "The file says that a later version has drawn it."],
} as const;

/** `trustsStamps` if the authority of each timestamp was checked. Of witnesses and stamps only what holds for every context counts. */
export function reportOf(verified: VerifiedConversation, trustsStamps: boolean): Report {
  const { contexts, missing, page } = verified;
  const evidence = contexts.map(({ proven }) => proven);
  const timeMs = evidence.reduce((latest, { stamp }) => Math.max(latest, stamp?.timeMs ?? Infinity), 0);
  const time = { timeMs, isTrusted: trustsStamps && timeMs !== Infinity };
  const timed = evidence.map((each) => ({ ...each, time }));
  const words = commonWords(timed, false);
  // The record has the first sentence in its own words.
  const notShown = new Set(words.notShown.slice(1));
  for (const name of evidence.flatMap(({ unknown }) => unknown))
    notShown.add(`the signature of ${name}, whose key was not given`);
  const signers = new Set(evidence.flatMap((each) => each.signers.map(signerName)));
  const [heading, explanation] = pageWords[page];
  const verdict = element(
    "section.verdict",
    element(
      "p",
      element("b", `${missing.length > 0 ? "Incomplete. " : ""}${heading}` || "Verified. "),
      `Each record below was signed with your key (${[...signers].join(", ")}).`,
    ),
    element(
      "p",
      page !== "same" &&
        "The page that the file shows in a browser does not count: only the conversation below does. ",
      explanation,
    ),
    caveatsOf(verified),
    words.shown.map((sentence) => element("p", `Also checked: ${sentence}.`)),
  );
  return { verdict, record: element("div", recordOf(verified, [...notShown])) };
}
