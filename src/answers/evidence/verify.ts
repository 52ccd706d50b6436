/**
 * Verifies the evidence of a conversation with public keys. Only proofs, seals and a page that contradicts its reading refuse a file.
 * Today's readers then confirm that reading, or dispute it.
 *
 * @module
 */

import { verifyContexts } from "../../client/chain.ts";
import type { ProvenEvidence, VerifyEvidenceOptions } from "../../client/evidence.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import type { VerifierKey } from "../../core/tlog/verifier-key.ts";
import { checkNamesSeal, checkReadingSeal } from "./check-seal.ts";
import { type Citation, resolveCitations } from "./citation.ts";
import { compare, readToday, type Today } from "./compare.ts";
import { type ConversationFile, parseConversationFile } from "./file.ts";
import { disclosedOf, mismatch, openContexts, type ProvenContext, type SignedContext } from "./open.ts";
import { firstSealedPage, pageOf, pageVersion, pageVersionOf, type ProvenConversation } from "./page.ts";
import { parseReading } from "./reading-lines.ts";
import { isGap, placeText, type Reading, withheldMessagesOf } from "./reading.ts";

/** Its `reading` is today's; of an extract, the sealed one. */
export interface VerifiedConversation extends ProvenConversation {
  /** How the file's page compares with the one that its evidence gives. `later`: the seal names a version that this one cannot draw. */
  readonly page: "same" | "differs" | "later";
  /** The version of the page that the file claims. */
  readonly version: number;
  /** The contexts that the conversation names and the file lacks. */
  readonly missing: readonly string[];
  /** If the page is the same: a sentence for each way in which today's readers disagree with it. */
  readonly differences: readonly string[];
  /** True if the page is neither shown to be edited, nor confirmed. */
  readonly isDisputed: boolean;
  /** The given keys that have sealed the reading. Complete files of pages 1 to 3 have no seal. */
  readonly sealers: readonly VerifierKey[];
}

export interface Acceptance {
  readonly acceptIncomplete?: boolean | undefined;
  /** Refuses an extract. */
  readonly complete?: boolean | undefined;
}

/** A file's own reading, with its texts and with their citations. */
export interface Listed {
  readonly reading: Reading;
  readonly cited: Reading<Citation>;
}

type WithoutPage = Omit<ConversationFile, "page">;
type VerifyOptions = Omit<VerifyEvidenceOptions, "payload">;
type Findings = Omit<VerifiedConversation, "contexts" | "version" | "sealers">;

/** Rejects like `verifyEvidence`, or with CONVERSATION_TOO_LARGE. Pass the result to {@link refusalOf}. */
export async function verifyConversation(
  text: string,
  options: VerifyOptions,
): Promise<VerifiedConversation> {
  const file = parseConversationFile(text);
  const signed = await signedContextsOf(file, options);
  const contexts = openContexts(signed, options.hasher);
  const facts = { contexts, version: file.version, sealers: [] };
  if (file.seal === undefined)
    return file.version === 1
      ? { ...facts, ...(await findingsOfPage1(file, signed, contexts, options)) }
      : { ...facts, ...(await findingsOfUnsealed(file, contexts, options)) };
  const { head, sealers } = await checkReadingSeal(file, contexts, options);
  const today = await readToday(contexts, head);
  if (file.version <= pageVersion) return { ...facts, sealers, ...findingsOfSealed(file, contexts, today) };
  const reading = { ...(today.reading ?? unreadOf(contexts)), extract: head.extract };
  return {
    ...facts,
    sealers,
    page: "later",
    reading,
    missing: head.missing,
    differences: [],
    isDisputed: true,
  };
}

/** Returns why a file is not accepted at all. */
export function refusalOf(
  { missing: [first, ...others], page, reading }: VerifiedConversation,
  { acceptIncomplete = false, complete = false }: Acceptance = {},
): LedgerError | undefined {
  const incomplete = (text: string): LedgerError =>
    refused("EVIDENCE_MISMATCH", text, {
      field: "missing",
      remedy: "ask for a complete file, or accept the gap with --accept-incomplete",
    });
  const more = others.length === 0 ? "" : ` and ${others.length} more`;
  if (first !== undefined && !acceptIncomplete)
    return incomplete(`the file lacks ${quote(first)}${more}, which the conversation names`);
  if (page === "differs")
    return refused(
      "EVIDENCE_MISMATCH",
      "the page that the file shows is not the one that its evidence gives",
      { field: "page", remedy: "ask for the file as it was made" },
    );
  if (complete && reading.extract !== undefined)
    return refused("EVIDENCE_MISMATCH", "the file is an extract, and a complete file is required", {
      field: "extract",
      remedy: "ask for a file that is made with --complete",
    });
  return withheldMessagesOf(reading) > 0 && !acceptIncomplete
    ? incomplete("the extract withholds messages of the conversation")
    : undefined;
}

/** Verifies all of a sealed file but its page. */
export async function openSealed(
  file: WithoutPage,
  options: VerifyOptions,
): Promise<Listed & ProvenConversation> {
  const contexts = openContexts(await signedContextsOf(file, options), options.hasher);
  await checkReadingSeal(file, contexts, options);
  return { ...sealedReadingOf(file, contexts), contexts };
}

async function signedContextsOf({ contexts }: WithoutPage, options: VerifyOptions): Promise<SignedContext[]> {
  const proven = await verifyContexts(
    contexts.map(({ evidence }) => evidence),
    options,
  );
  return contexts.map((context, at) => ({ ...context, proven: proven[at] as ProvenEvidence }));
}

/** The seal shows that nobody has taken out what today's readers add. */
function findingsOfSealed(
  file: ConversationFile,
  contexts: readonly ProvenContext[],
  today: Today,
): Findings {
  const { reading: listed, cited } = sealedReadingOf(file, contexts);
  const own = { reading: file.isExtract ? listed : (today.reading ?? listed), missing: listed.missing };
  if (file.page !== pageOf({ reading: listed, contexts }, file.version))
    return { ...own, page: "differs", differences: [], isDisputed: false };
  const { differences, onlyAdds } = compare(listed, cited, today, file.version);
  return { ...own, page: "same", differences, isDisputed: !onlyAdds };
}

function sealedReadingOf(file: WithoutPage, contexts: readonly ProvenContext[]): Listed {
  const cited = citedReadingOf(file, contexts);
  const reading = cited && resolveCitations(cited, disclosedOf(contexts));
  if (cited !== undefined && reading !== undefined) return { cited, reading };
  throw refused("EVIDENCE_MISMATCH", "the sealed reading cites a value that its entries lack", {
    field: "citation",
  });
}

/** Anybody can write such a reading, so only today's readers confirm it, and any difference disputes it. */
async function findingsOfUnsealed(
  file: ConversationFile,
  contexts: readonly ProvenContext[],
  options: VerifyOptions,
): Promise<Findings> {
  const parsed = file.version < firstSealedPage ? citedReadingOf(file, contexts) : undefined;
  const cited = parsed?.extract === undefined ? parsed : undefined;
  if (cited !== undefined) await checkNamesSeal(cited, contexts, options);
  const today = await readToday(contexts, cited ?? {});
  const listed = cited && resolveCitations(cited, disclosedOf(contexts), file.page.length);
  if (listed === undefined || file.page !== pageOf({ reading: listed, contexts }, file.version))
    return findingsOfEdited(contexts, today);
  const { differences } = compare(listed, cited, today, file.version);
  const reading = today.reading ?? unreadOf(contexts);
  return { page: "same", reading, missing: listed.missing, differences, isDisputed: differences.length > 0 };
}

/** Such a page is never disputed: it is exactly what a released program draws. */
async function findingsOfPage1(
  file: ConversationFile,
  signed: readonly SignedContext[],
  contexts: readonly ProvenContext[],
  { hasher }: VerifyOptions,
): Promise<Findings> {
  const { drawPage1 } = await import("./page-1.ts");
  const drawn = file.reading === undefined ? await drawPage1(signed, hasher) : undefined;
  const today = await readToday(contexts, {});
  if (drawn?.page !== file.page) return findingsOfEdited(contexts, today);
  const { differences } = compare(drawn.reading, undefined, today, file.version);
  const reading = today.reading ?? drawn.reading;
  return { page: "same", reading, missing: drawn.reading.missing, differences, isDisputed: false };
}

/** Throws EVIDENCE_MISMATCH unless today's readers find one conversation in all contexts. */
function findingsOfEdited(contexts: readonly ProvenContext[], { reading }: Today): Findings {
  const id = contexts[0]?.contextId ?? "";
  if (reading === undefined) throw mismatch("member", id, "is not the main context of a conversation");
  const members = new Set(reading.members.map(({ contextId }) => contextId));
  const stranger = contexts.find(({ contextId }) => !members.has(contextId));
  if (stranger !== undefined) throw mismatch("member", stranger.contextId, `is no part of ${quote(id)}`);
  return { page: "differs", reading, missing: reading.missing, differences: [], isDisputed: false };
}

/** What a check shows if today's readers give nothing, and the file's own reading does not count. */
function unreadOf(contexts: readonly ProvenContext[]): Reading {
  return {
    user: "",
    lacksBeginning: false,
    caveats: ["this version reads no conversation in the records"],
    withEarlierWordings: false,
    members: contexts.map(({ contextId }) => ({
      contextId,
      role: "not read",
      sharedWith: [],
      unreadable: 0,
    })),
    missing: [],
    messages: [],
  };
}

/** Returns undefined unless the file has a reading of its own version, and of exactly its contexts. */
function citedReadingOf(
  file: WithoutPage,
  contexts: readonly ProvenContext[],
): Reading<Citation> | undefined {
  const parsed = file.reading === undefined ? undefined : parseReading(file.reading);
  if (parsed?.version !== file.version || file.version < pageVersionOf(parsed.reading)) return undefined;
  const { members } = parsed.reading;
  const fits =
    members.length === contexts.length &&
    members.every(({ contextId }, at) => contextId === contexts[at]?.contextId);
  return fits && hasTrueGaps(parsed.reading, contexts) ? parsed.reading : undefined;
}

/** Tells if each gap stands once, at the first of some erased entries. Others would only cost time to draw. */
function hasTrueGaps({ messages }: Reading<unknown>, contexts: readonly ProvenContext[]): boolean {
  const starts = new Set(
    contexts.flatMap(({ contextId, entries }) =>
      entries.flatMap(({ erased }, at) =>
        erased && !entries[at - 1]?.erased ? placeText({ contextId, sequence: at + 1 }) : [],
      ),
    ),
  );
  return messages.filter(isGap).every((gap) => starts.delete(placeText(gap)));
}
