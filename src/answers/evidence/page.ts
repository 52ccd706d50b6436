/**
 * The page of an evidence file. It depends on the reading and the proven bytes alone, not on a reader, keys, a clock or a locale: a
 * verifier draws it again and compares.
 *
 * @module
 */

import { counted } from "../../core/counted.ts";
import { hex } from "../../core/hex.ts";
import { type Child, element, htmlOf, type Markup } from "./markup.ts";
import type { ProvenContext } from "./open.ts";
import { namesParagraphsOf } from "./own-names.ts";
import {
  endingMarks,
  type PrivateKind,
  privateKinds,
  type Reading,
  type ReadingMember,
  textsOf,
  withheldMessagesOf,
} from "./reading.ts";
import { quoted, timeOf, transcriptOf } from "./transcript.ts";

export interface ProvenConversation {
  readonly reading: Reading;
  /** In the order of the file. Each member of the reading is among them. */
  readonly contexts: readonly ProvenContext[];
}

/** What an extract leaves to the operator's word: in its verdict, and in the list of what it does not prove. */
export interface ExtractWords {
  readonly caveat: string;
  readonly limits: readonly string[];
}

/**
 * Raise it when a reading may say something new, or the same reading gets another page. The page of each released version must
 * stay the same to the byte, so draw the change only for readings of the new version. A mend of a reader needs no new version.
 */
export const pageVersion = 4;
/** From this version on, a complete file has a seal. */
export const firstSealedPage = 4;

/** Returns the oldest version that can say all of the reading, so that released programs can check most extracts. */
export function pageVersionOf({
  messages,
  attributeNames,
  namesSeal,
  trees,
  extract,
}: Reading<unknown>): number {
  if ((trees ?? extract?.private) !== undefined) return 4;
  if (textsOf(messages).some(({ text }) => "written" in Object(text))) return 4;
  if ((attributeNames ?? namesSeal) !== undefined) return 3;
  const laterMarks = ["history", "example", ...endingMarks];
  return messages.some(({ marks }) => marks.some((mark) => laterMarks.includes(mark))) ? 3 : 2;
}

const policy =
  "default-src 'none'; style-src 'unsafe-inline'; img-src data:; base-uri 'none'; form-action 'none'";
const style = `
body { max-width: 46rem; margin: 2rem auto; padding: 0 1rem; font: 1rem/1.5 system-ui, sans-serif; color: #111; background: #fff; overflow-wrap: anywhere }
h1 { font-size: 1.6rem }
h2 { margin: 1.6em 0 0.4em; font-size: 1.15rem }
h2, h3, .label { break-after: avoid }
h3, .label, .part p { margin: 0.2em 0; font-size: 0.85rem; font-weight: normal; color: #444 }
h3 b { font-size: 1rem; color: #111 }
p, ul { margin: 0.4em 0 }
pre { margin: 0.2em 0; font: inherit; white-space: pre-wrap; unicode-bidi: plaintext }
code, .value { font: 0.85rem/1.5 ui-monospace, monospace }
img { max-width: 100%; max-height: 20rem }
section { margin: 0.7em 0; padding: 0.4em 0.9em; overflow: clip; border: 1px solid #bbb; border-radius: 4px }
.verdict { border: 2px solid #111 }
.asks { background: #eef4f8; border-left: 5px solid #456 }
.gap { border: 2px dashed #a60 }
.tool { margin: 0.5em 0; padding-left: 0.8em; border-left: 3px solid #bbb }
.failed { border-color: #b22 }
.asks, .gap, .part { break-inside: avoid }
@page { margin: 2cm; @bottom-right { content: "Page " counter(page) " of " counter(pages); font: 9pt system-ui, sans-serif } }
@media print { html { font-size: 10.5pt } body { max-width: none; margin: 0; padding: 0 } }
`;

const sealedCaveat =
  "The operator also vouches alone for the order and the times of the messages, and for the user's id.";
const sealedLimit =
  "the order of the messages, how often each was said, their agents and models, whether the application removed or rewrote them, and the user's id. These too are the operator's word";

const privateWords: Readonly<Record<PrivateKind, string>> = {
  others: "the words of other people or of other conversations",
  redacted: "a text that the application removed or replaced, perhaps to redact it",
  configuration: "the application's configuration or a credential",
};

const roleWords = new Map(
  Object.entries({
    main: "the conversation",
    subgraph: "a subordinate workflow",
    subagent: "the work of a subordinate agent",
    history: "a history of the messages",
    run: "one run of the agent",
    trace: "the trace of one request",
    traced: "the list of the traces of the same conversation",
    feedback: "thumbs, scores and notes on the conversation",
    service: "the conversation at another service",
  }),
);

export function pageOf(proven: ProvenConversation, version: number): string {
  const { reading } = proven;
  const isExtract = reading.extract !== undefined;
  const heading = isExtract ? "Signed extract. " : "Signed and unchanged. ";
  const verdict = element(
    "section.verdict",
    element(
      "p",
      element("b", isIncomplete(reading) ? "Signed, but incomplete. " : heading),
      "When this file was made, each record in it matched what the operator of the ledger had signed. The ledger is the system that stored the conversation.",
    ),
    caveatsOf(proven),
    element(
      "p",
      element("b", "A file cannot vouch for itself: "),
      "anyone could have edited this page, so rely on it only after the check that is described at its end.",
    ),
  );
  const lastUnableRelease = version < 3 ? "0.4.0" : version < 4 ? "0.5.0" : "0.7.0";
  const check = [
    element("h2", "How to check this file"),
    element(
      "p",
      `Get the “key for verifiers” from the operator of the ledger, separately from this file. With a copy of Converge Ledger that you trust, of a later version than ${lastUnableRelease}, run:`,
    ),
    element("p", element("code", "converge-ledger verify FILE --key KEY")),
    element(
      "p",
      "Or give the file and the key to the page “Verify” of a ledger that you trust. Both show the conversation from the signed records, and tell you if this page differs. A printout cannot be checked: keep the file.",
    ),
  ];
  const title = isExtract ? "Extract from the record of a conversation" : "Record of a conversation";
  const body = [element("h1", title), verdict, ...recordOf(proven), ...check];
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${title}</title>
<style>${style}</style>
${body.map(htmlOf).join("")}`;
}

export function isIncomplete(reading: Reading): boolean {
  return reading.missing.length > 0 || withheldMessagesOf(reading) > 0;
}

/** Counts also the entries of the contexts that an extract omits. */
export function entryCountsOf({
  reading,
  contexts,
}: ProvenConversation): Record<"all" | "withheld" | "erased", number> {
  const omitted = reading.extract?.omittedEntries ?? 0;
  const sum = (countOf: (context: ProvenContext) => number): number =>
    contexts.reduce((total, context) => total + countOf(context), 0);
  return {
    all: omitted + sum(({ entries }) => entries.length),
    withheld: omitted + sum(({ withheld }) => withheld.size),
    erased: sum(({ entries }) => entries.filter(({ erased }) => erased !== undefined).length),
  };
}

/** Returns a paragraph for each way in which the messages are not all that was stored. */
export function caveatsOf(proven: ProvenConversation, extractWords = extractWordsOf(proven)): Markup[] {
  const { members, lacksBeginning, caveats, missing } = proven.reading;
  const { erased } = entryCountsOf(proven);
  const unreadable = members.reduce((sum, member) => sum + member.unreadable, 0);
  const gaps = withheldMessagesOf(proven.reading);
  return [
    extractWords !== undefined && extractWords.caveat,
    gaps > 0 &&
      `${counted(gaps, "message")} ${gaps === 1 ? "is" : "are"} withheld on request, in whole or in part. Each gap is marked.`,
    ...privateCaveatsOf(proven.reading),
    missing.length > 0 &&
      `The file lacks ${counted(missing.length, "part")} that the conversation names. See “Parts and signatures”.`,
    erased > 0 &&
      `The ledger has erased ${counted(erased, "record")}, and has signed that it did. Each gap is marked.`,
    lacksBeginning && "The beginning of the conversation is not there.",
    unreadable > 0 &&
      `The conversation has ${counted(unreadable, "record")} that cannot be shown, such as encrypted ones.`,
    ...caveats.map((text) => ["The page may lack something that happened: ", element("bdi", text), "."]),
    ...namesParagraphsOf(proven.reading),
  ].flatMap((sentence) => (sentence === false ? [] : element("p", sentence)));
}

export function privateTextOf(kinds: ReadonlySet<PrivateKind>): string {
  return privateKinds.flatMap((kind) => (kinds.has(kind) ? privateWords[kind] : [])).join(", or ");
}

/** Returns none unless an extract lacks something because it is in private entries. */
function privateCaveatsOf(reading: Reading): string[] {
  const kinds = reading.extract?.private;
  if (kinds === undefined) return [];
  const gaps = withheldMessagesOf(reading, "private");
  const rule = `A record cannot be split, so it is private and withheld as a whole if it has ${privateTextOf(new Set(kinds))}.`;
  const effect = `For that reason, ${counted(gaps, "message")} ${gaps === 1 ? "is" : "are"} withheld, in whole or in part. Each gap is marked.`;
  return [gaps === 0 ? rule : `${rule} ${effect}`];
}

/** Returns all that the page and a check both show. `unproven` are further phrases for that list. */
export function recordOf(
  proven: ProvenConversation,
  unproven: readonly string[] = [],
  extractWords = extractWordsOf(proven),
): Markup[] {
  const { user, members, missing, messages, extract } = proven.reading;
  const byId = new Map(proven.contexts.map((context) => [context.contextId, context]));
  const contexts = members.map(({ contextId }) => byId.get(contextId) as ProvenContext);
  const { all, withheld } = entryCountsOf(proven);
  const newestNs = contexts.map(lastTimeOf).reduce((newest, ns) => (ns > newest ? ns : newest));
  const limits = [
    ...(extractWords?.limits ?? []),
    "that what was said is true, who was at the keyboard, or that the application stored everything",
    "that nothing was added later: each part ends with the record that is named below. A part with an older signature looks the same, and may lack messages from the middle of the conversation",
    "that there is no further part, such as the work of a subordinate agent, which no record here names",
    "a further signature or a timestamp that is named below, unless the check confirms it: anyone can add one",
    "the times, which come from the clocks of the application and the operator",
    ...unproven,
  ];
  const omitted = extract?.omittedContexts ?? 0;
  return [
    element("h2", "The conversation"),
    element(
      "p",
      "It is stored as ",
      quoted(contexts[0]?.contextId ?? ""),
      user && [", for the user ", quoted(user)],
      `. Its newest record${extract === undefined ? "" : " in this file"} was stored on ${timeOf(newestNs)}.`,
    ),
    ...transcriptOf(messages, contexts),
    element("h2", "What this does not prove"),
    element("ul", ...limits.map((phrase) => element("li", phrase))),
    element("h2", "Parts and signatures"),
    element(
      "p",
      `The file holds ${counted(all - withheld, "record")} in ${counted(contexts.length, "part")}. Besides the messages, they may have instructions to the model and the state of the application.`,
      omitted > 0 && ` Of ${counted(omitted, "further part")}, all records are withheld.`,
    ),
    ...contexts.map((context, at) => partOf(context, at + 1, members[at] as ReadingMember)),
    ...missing.map((contextId) => element("section.gap", headingOf("Not in this file", contextId))),
  ];
}

/** Returns undefined for a complete file. */
function extractWordsOf(proven: ProvenConversation): ExtractWords | undefined {
  if (proven.reading.extract === undefined) return undefined;
  const { all, withheld } = entryCountsOf(proven);
  const hasPrivate = proven.reading.extract.private !== undefined;
  const gaps = withheldMessagesOf(proven.reading);
  const besides = hasPrivate
    ? ", besides what is named or marked here,"
    : gaps > 0
      ? ", besides the marked gaps,"
      : "";
  return {
    caveat: `${withheld} of ${counted(all, "record")} ${withheld === 1 ? "is" : "are"} withheld. That they hold no further message${besides} is the operator's signed word. ${sealedCaveat}`,
    limits: [
      "that the withheld records hold no message besides those that are shown or marked here. Only the operator has signed that, and no witness. A complete file would test it",
      "what else the withheld records hold, such as notes, or the earlier wording of a message that is marked as rewritten",
      sealedLimit,
    ],
  };
}

/** Returns the words of a check. Unlike a page, whose bytes are fixed, it speaks of withheld records only if there are any. */
export function checkedExtractWordsOf(proven: ProvenConversation): ExtractWords | undefined {
  const { reading } = proven;
  const withholdsNothing =
    reading.extract?.omittedContexts === 0 &&
    entryCountsOf(proven).withheld + withheldMessagesOf(reading) === 0;
  if (!withholdsNothing) return extractWordsOf(proven);
  return {
    caveat: `No record is withheld from the parts in this file. Only the operator's signature says that no whole part is left out. ${sealedCaveat}`,
    limits: [
      "that no whole part is withheld. Only the operator has signed that, and no witness. A complete file would test it",
      sealedLimit,
    ],
  };
}

function partOf(context: ProvenContext, number: number, { role, sharedWith }: ReadingMember): Markup {
  const { contextId, entries, withheld, root, signatures, proven } = context;
  const { stamp, generation, signers } = proven;
  // The name is that of the log, whichever of its keys the reader has.
  const operator = `${signers[0]?.name}+`;
  const last = withheld.size === 0 ? "the last" : `${withheld.size} of them withheld, the last in this file`;
  const paragraphs: Child[] = [
    sharedWith.length > 0 && ["It also has records of", sharedWith.map((other) => [" ", quoted(other)])],
    `Records 1 to ${entries.length}, ${last} stored on ${timeOf(lastTimeOf(context))}.`,
    ["Fingerprint: ", element("code", hex(root))],
    ...signatures.map((name) => [
      name.startsWith(operator) ? "Operator's signature: " : "Further signature, as of a witness: ",
      element("code", name),
    ]),
    stamp && `Timestamp of an authority: ${timeOf(BigInt(Math.trunc(stamp.timeMs)) * 1_000_000n)}`,
    generation > 1 &&
      `This part began again, as after a restore (generation ${generation}). Earlier records may be lost.`,
  ];
  const heading = headingOf(`Part ${number}: ${roleWords.get(role) ?? role}`, contextId);
  return element("section.part", heading, ...paragraphs.map((each) => each && element("p", each)));
}

function headingOf(title: string, contextId: string): Markup {
  return element("h3", element("b", title), " · ", element("bdi", contextId));
}

function lastTimeOf({ entries, withheld }: ProvenContext): bigint {
  return entries.findLast((_, at) => !withheld.has(at + 1))?.appendedAtNs ?? 0n;
}
