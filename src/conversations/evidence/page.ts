/**
 * The page of an evidence file. It depends on the proven bytes alone, not on keys, a clock or a locale: a verifier draws it again
 * and compares.
 *
 * @module
 */

import { hex } from "../../core/hex.ts";
import type { Member } from "../conversation.ts";
import type { MemberRole } from "../formats/format.ts";
import { type Child, element, htmlOf, type Markup } from "./markup.ts";
import type { ProvenContext, ProvenConversation } from "./open.ts";
import { quoted, timeOf, transcriptOf } from "./transcript.ts";
import { counted } from "../../core/counted.ts";

/** Raise it after each release: any change here or in a reader may change a page, and earlier files must stay valid. */
export const pageVersion = 1;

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

const roleWords: Readonly<Record<MemberRole, string>> = {
  main: "the conversation",
  subgraph: "a subordinate workflow",
  subagent: "the work of a subordinate agent",
  history: "a history of the messages",
  run: "one run of the agent",
  trace: "the trace of one request",
  service: "the conversation at another service",
};

export function pageOf(proven: ProvenConversation): string {
  const verdict = element(
    "section.verdict",
    element(
      "p",
      element("b", proven.missing.length > 0 ? "Signed, but incomplete. " : "Signed and unchanged. "),
      "When this file was made, each record in it matched what the operator of the ledger had signed. The ledger is the system that stored the conversation.",
    ),
    caveatsOf(proven),
    element(
      "p",
      element("b", "A file cannot vouch for itself: "),
      "anyone could have edited this page, so rely on it only after the check that is described at its end.",
    ),
  );
  const check = [
    element("h2", "How to check this file"),
    element(
      "p",
      "Get the “key for verifiers” from the operator of the ledger, separately from this file. With a copy of Converge Ledger that you trust, run:",
    ),
    element("p", element("code", "converge-ledger verify FILE --key KEY")),
    element(
      "p",
      "Or give the file and the key to the page “Verify” of a ledger that you trust. Both show the conversation from the signed records, and tell you if this page differs. A printout cannot be checked: keep the file.",
    ),
  ];
  const body = [element("h1", "Record of a conversation"), verdict, ...recordOf(proven), ...check];
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Record of a conversation</title>
<style>${style}</style>
${body.map(htmlOf).join("")}`;
}

/** Returns a paragraph for each way in which the messages are not all that was stored. */
export function caveatsOf({
  conversation: { members, lacksBeginning },
  missing,
}: ProvenConversation): Markup[] {
  const erased = members.reduce((sum, member) => sum + member.erased, 0);
  const unreadable = members.reduce((sum, member) => sum + member.unreadable.length, 0);
  return [
    missing.length > 0 &&
      `The file lacks ${counted(missing.length, "part")} that the conversation names. See “Parts and signatures”.`,
    erased > 0 &&
      `The ledger has erased ${counted(erased, "record")}, and has signed that it did. Each gap is marked.`,
    lacksBeginning && "The beginning of the conversation is not there.",
    unreadable > 0 &&
      `The file holds ${counted(unreadable, "record")} that cannot be shown, such as encrypted ones.`,
  ].flatMap((sentence) => (sentence === false ? [] : element("p", sentence)));
}

/** Returns all that the page and a check both show. `unproven` are further phrases for that list. */
export function recordOf(proven: ProvenConversation, unproven: readonly string[] = []): Markup[] {
  const { conversation, contexts, missing } = proven;
  const { id, user } = conversation;
  const records = contexts.reduce((sum, { entries }) => sum + entries.length, 0);
  const newestNs = contexts.map(lastTimeOf).reduce((newest, ns) => (ns > newest ? ns : newest));
  const members = new Map(conversation.members.map((member) => [member.contextId, member]));
  const limits = [
    "that what was said is true, who was at the keyboard, or that the application stored everything",
    "that nothing was added later: each part ends with the record that is named below. A part with an older signature looks the same, and may lack messages from the middle of the conversation",
    "that there is no further part, such as the work of a subordinate agent, which no record here names",
    "a further signature or a timestamp that is named below, unless the check confirms it: anyone can add one",
    "the times, which come from the clocks of the application and the operator",
    ...unproven,
  ];
  return [
    element("h2", "The conversation"),
    element(
      "p",
      "It is stored as ",
      quoted(id),
      user && [", for the user ", quoted(user)],
      `. Its newest record was stored on ${timeOf(newestNs)}.`,
    ),
    ...transcriptOf(proven),
    element("h2", "What this does not prove"),
    element("ul", ...limits.map((phrase) => element("li", phrase))),
    element("h2", "Parts and signatures"),
    element(
      "p",
      `The file holds ${counted(records, "record")} in ${counted(contexts.length, "part")}. Besides the messages, they may have instructions to the model and the state of the application.`,
    ),
    ...contexts.map((context, at) => partOf(context, at + 1, members.get(context.contextId) as Member)),
    ...missing.map((contextId) => element("section.gap", headingOf("Not in this file", contextId))),
  ];
}

function partOf(context: ProvenContext, number: number, { role, sharedWith }: Member): Markup {
  const { contextId, entries, root, signatures, proven } = context;
  const { stamp, generation, signers } = proven;
  // The name is that of the log, whichever of its keys the reader has.
  const operator = `${signers[0]?.name}+`;
  const paragraphs: Child[] = [
    sharedWith.length > 0 && ["It also has records of", sharedWith.map((other) => [" ", quoted(other)])],
    `Records 1 to ${entries.length}, the last stored on ${timeOf(lastTimeOf(context))}.`,
    ["Fingerprint: ", element("code", hex(root))],
    ...signatures.map((name) => [
      name.startsWith(operator) ? "Operator's signature: " : "Further signature, as of a witness: ",
      element("code", name),
    ]),
    stamp && `Timestamp of an authority: ${timeOf(BigInt(Math.trunc(stamp.timeMs)) * 1_000_000n)}`,
    generation > 1 &&
      `This part began again, as after a restore (generation ${generation}). Earlier records may be lost.`,
  ];
  const heading = headingOf(`Part ${number}: ${roleWords[role]}`, contextId);
  return element("section.part", heading, ...paragraphs.map((each) => each && element("p", each)));
}

function headingOf(title: string, contextId: string): Markup {
  return element("h3", element("b", title), " · ", element("bdi", contextId));
}

function lastTimeOf({ entries }: ProvenContext): bigint {
  return entries.at(-1)?.appendedAtNs ?? 0n;
}
