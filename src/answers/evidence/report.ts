/**
 * What a check says about the evidence of a conversation, on the command line and in the console.
 *
 * @module
 */

import { commonWords } from "../../core/tlog/in-words.ts";
import { signerName } from "../../core/tlog/verifier-key.ts";
import { type Child, element, type Markup } from "./markup.ts";
import { caveatsOf, checkedExtractWordsOf, recordOf } from "./page.ts";
import { withheldMessagesOf } from "./reading.ts";
import type { Acceptance, VerifiedConversation } from "./verify.ts";

export interface Report {
  readonly verdict: Markup;
  /** The conversation, drawn from the proven entries. */
  readonly record: Markup;
}

const pageWords = {
  same: ["", "The page that the file shows in a browser says the same."],
  differs: ["The file's page differs. ", "It was edited or saved again by a program."],
  later: [
    "The file's page is not checked. ",
    "A later version has sealed and drawn it, so check it with a newer version.",
  ],
} as const;
const unsealedWords =
  "Versions up to 0.7.0 made such files, and anybody can remove the seal of a later one. So nothing confirms that the file still has the parts which no record names, or the operator's attribute names, which decide how traces are read. If that matters, ask for a new file.";
const differencesShownMax = 50;

/** `trustsStamps` if the authority of each timestamp was checked. Of witnesses and stamps only what holds for every context counts. */
export function reportOf(
  verified: VerifiedConversation,
  trustsStamps: boolean,
  acceptance: Acceptance = {},
): Report {
  const { contexts, sealers } = verified;
  const evidence = contexts.map(({ proven }) => proven);
  const timeMs = evidence.reduce((latest, { stamp }) => Math.max(latest, stamp?.timeMs ?? Infinity), 0);
  const time = { timeMs, isTrusted: trustsStamps && timeMs !== Infinity };
  const timed = evidence.map((each) => ({ ...each, time }));
  const words = commonWords(timed, false);
  // The record has the first sentence in its own words.
  const notShown = new Set(words.notShown.slice(1));
  for (const name of evidence.flatMap(({ unknown }) => unknown))
    notShown.add(`the signature of ${name}, whose key was not given`);
  const signers = new Set([...evidence.flatMap((each) => each.signers), ...sealers].map(signerName));
  const extractWords = checkedExtractWordsOf(verified);
  const verdict = element(
    "section.verdict",
    element(
      "p",
      element("b", headingOf(verified, acceptance)),
      `Each record below was signed with your key (${[...signers].join(", ")}).`,
    ),
    comparisonOf(verified),
    sealers.length === 0 && element("p", element("b", "The file has no seal. "), unsealedWords),
    caveatsOf(verified, extractWords),
    words.shown.map((sentence) => element("p", `Also checked: ${sentence}.`)),
  );
  return { verdict, record: element("div", recordOf(verified, [...notShown], extractWords)) };
}

function headingOf(verified: VerifiedConversation, { complete }: Acceptance): string {
  const { missing, page, reading } = verified;
  const faults = [
    complete && reading.extract !== undefined
      ? "An extract, and not the complete file that is required. "
      : "",
    missing.length + withheldMessagesOf(reading) > 0 ? "Incomplete. " : "",
    page === "same" && verified.isDisputed ? "Read differently. " : pageWords[page][0],
  ];
  return faults.join("") || (reading.extract === undefined ? "Verified. " : "Verified extract. ");
}

/** Says how the file's own page compares with the conversation below. */
function comparisonOf(verified: VerifiedConversation): Child {
  const { page, differences } = verified;
  const isVoid =
    "The page that the file shows in a browser does not count: only the conversation below does. ";
  if (page !== "same" || differences.length === 0)
    return element("p", page !== "same" && isVoid, pageWords[page][1]);
  const more = differences.length - differencesShownMax;
  const items = [...differences.slice(0, differencesShownMax), ...(more > 0 ? [`And ${more} more.`] : [])];
  return [element("p", disagreementOf(verified)), element("ul", ...items.map((item) => element("li", item)))];
}

function disagreementOf({ version, sealers, isDisputed, reading }: VerifiedConversation): string {
  if (version === 1)
    return "The page that the file shows in a browser is unchanged since version 0.4.0 drew it. This version reads the same records differently, and shows its own reading below:";
  if (!isDisputed)
    return "The page that the file shows in a browser is the one that the operator has sealed, and nothing on it is disputed. This version adds to it:";
  if (reading.extract !== undefined)
    return "The page is the one that the operator has sealed, and it is shown below. But this version reads its records differently, so ask for a new file. Only the seal vouches for:";
  if (sealers.length > 0)
    return "The page is the one that the operator has sealed. But this version reads its records differently, so rely on the conversation below, or ask for a new file. Only the seal vouches for:";
  return "This version reads the records differently, and without a seal nothing confirms the page's texts, authors, order, cuts, events or names. Either the version that made the file read the records in another way, or somebody has edited the page. Rely only on the conversation below. The differences:";
}
