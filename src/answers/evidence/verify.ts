/**
 * Verifies the evidence of a conversation with public keys. The file's page must be the one that its reading gives, and that reading
 * is compared with the one of today's readers.
 *
 * @module
 */

import { verifyContexts } from "../../client/chain.ts";
import type { ProvenEvidence, VerifyEvidenceOptions } from "../../client/evidence.ts";
import { nameTableOf, type ServiceNames } from "../../core/attribute-names.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import type { VerifierKey } from "../../core/tlog/verifier-key.ts";
import { sealedTextOf } from "../../readers/attribute-names/name-lines.ts";
import { isExtendedBy, isExtractExtendedBy } from "./additions.ts";
import { type Citation, resolveCitations } from "./citation.ts";
import { uncitedTextsOf } from "./cite.ts";
import { differencesOf, extractDifferencesOf, noConversationToday } from "./differences.ts";
import { checkSeal, checkSealedTrees } from "./extract/check-seal.ts";
import { type ConversationFile, parseConversationFile } from "./file.ts";
import { disclosedOf, mismatch, openContexts, type ProvenContext, type SignedContext } from "./open.ts";
import { pageOf, pageVersion, pageVersionOf, type ProvenConversation } from "./page.ts";
import { readDisclosed } from "./read-disclosed.ts";
import { parseReading } from "./reading-lines.ts";
import { isGap, placeText, type Reading, textsOf, withheldMessagesOf } from "./reading.ts";
import { isReleasedPage, releaseThatReads } from "./releases.ts";

/** Its `reading` is today's; of an extract, the sealed one. */
export interface VerifiedConversation extends ProvenConversation {
  /** How the file's page compares with the one that its evidence gives. `later`: the file claims a version that this one cannot draw. */
  readonly page: "same" | "differs" | "later";
  /** The version of the page that the file claims. */
  readonly version: number;
  /** The contexts that the conversation names and the file lacks. */
  readonly missing: readonly string[];
  /** If the page is the same: a sentence for each way in which today's readers disagree with it. */
  readonly differences: readonly string[];
  /** The release whose readers give the file's reading, if today's readers only add to it. */
  readonly extendedRelease: string | undefined;
  /** Of an extract: the given keys that have sealed it. */
  readonly sealers: readonly VerifierKey[];
}

export interface Acceptance {
  readonly acceptIncomplete?: boolean | undefined;
  /** Refuses an extract. */
  readonly complete?: boolean | undefined;
}

interface OpenedExtract extends Pick<
  VerifiedConversation,
  "reading" | "contexts" | "differences" | "extendedRelease" | "sealers"
> {
  readonly cited: Reading<Citation>;
}

type WithoutPage = Omit<ConversationFile, "page">;
type VerifyOptions = Omit<VerifyEvidenceOptions, "payload">;

/** Rejects like `verifyEvidence`, or with CONVERSATION_TOO_LARGE. Pass the result to {@link refusalOf} and {@link isDisputed}. */
export async function verifyConversation(
  text: string,
  options: VerifyOptions,
): Promise<VerifiedConversation> {
  const file = parseConversationFile(text);
  if (file.seal !== undefined) {
    const { cited: _cited, ...opened } = await openExtract({ ...file, seal: file.seal }, options);
    const page = (await hasPageOf(file, opened)) ? "same" : "differs";
    return { ...opened, page, version: file.version, missing: opened.reading.missing };
  }
  const signed = await signedContextsOf(file, options);
  const contexts = openContexts(signed, options.hasher);
  const cited = citedReadingOf(file, contexts);
  const withEarlierWordings = cited?.withEarlierWordings;
  const attributeNames = nameTableOf(await sealedNamesOf(cited, contexts, options));
  const today = (await readDisclosed(disclosedOf(contexts), { withEarlierWordings, attributeNames }))
    ?.reading;
  const listed =
    file.version === 1
      ? await readingOfPage1(file, signed, options)
      : cited && cited.extract === undefined && (await readingOfPage(file, cited, contexts));
  const facts = { contexts, version: file.version, sealers: [], extendedRelease: undefined };
  if (listed) {
    const differences = today === undefined ? [noConversationToday] : differencesOf(listed, today);
    const same = {
      ...facts,
      page: "same" as const,
      reading: today ?? listed,
      missing: listed.missing,
      differences,
    };
    if (cited === undefined) return same;
    const release =
      differences.length > 0
        ? await releaseThatReads({ reading: listed, contexts }, file.version)
        : undefined;
    if (release !== undefined)
      return today !== undefined && isExtendedBy(listed, today)
        ? { ...same, extendedRelease: release }
        : same;
    // Anybody can leave a context out of a reading.
    if (hasOnlyDerivedTexts(cited, today))
      return { ...same, missing: [...new Set([...listed.missing, ...(today?.missing ?? [])])] };
  }
  const reading = readingOfAll(contexts, today);
  const page = file.version > pageVersion ? "later" : "differs";
  return { ...facts, page, reading, missing: reading.missing, differences: [] };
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
  if (page !== "same")
    return refused(
      "EVIDENCE_MISMATCH",
      "the page that the file shows is not the one that its evidence gives",
      {
        field: "page",
        remedy: page === "later" ? "check it with a newer version" : "ask for the file as it was made",
      },
    );
  if (complete && reading.extract !== undefined)
    return refused("EVIDENCE_MISMATCH", "the file is an extract, and a complete file is required", {
      field: "extract",
      remedy: "ask for a file that is made without --extract",
    });
  return withheldMessagesOf(reading) > 0 && !acceptIncomplete
    ? incomplete("the extract withholds messages of the conversation")
    : undefined;
}

/**
 * Tells if the file quotes its entries truly, but today's readers tell another story. Anybody can rearrange a reading, so it may be
 * honest or not. A page of version 1 is not disputed: it is exactly what a released program has drawn.
 */
export function isDisputed({ differences, version, extendedRelease }: VerifiedConversation): boolean {
  return differences.length > 0 && version > 1 && extendedRelease === undefined;
}

/** With other names, anybody could turn an answer into a question, or give the conversation another user. */
async function sealedNamesOf(
  cited: Reading<Citation> | undefined,
  contexts: readonly ProvenContext[],
  options: VerifyOptions,
): Promise<readonly ServiceNames[]> {
  const { attributeNames, namesSeal } = cited ?? {};
  if (attributeNames === undefined) return [];
  if (namesSeal === undefined)
    throw refused("EVIDENCE_MISMATCH", "the file has attribute names without the operator's seal", {
      field: "seal",
    });
  await checkSeal(
    namesSeal,
    {
      text: sealedTextOf(
        attributeNames,
        contexts.map(({ contextId }) => contextId),
      ),
      subject: "list of attribute names",
    },
    contexts,
    options,
  );
  return attributeNames;
}

async function signedContextsOf({ contexts }: WithoutPage, options: VerifyOptions): Promise<SignedContext[]> {
  const proven = await verifyContexts(
    contexts.map(({ evidence }) => evidence),
    options,
  );
  return contexts.map((context, at) => ({ ...context, proven: proven[at] as ProvenEvidence }));
}

/** Verifies all of an extract but its page. */
export async function openExtract(
  file: WithoutPage & { readonly seal: string },
  options: VerifyOptions,
): Promise<OpenedExtract> {
  const contexts = openContexts(await signedContextsOf(file, options), options.hasher);
  const sealers = await checkSeal(
    file.seal,
    { text: file.reading ?? "", subject: "extract" },
    contexts,
    options,
  );
  if (file.version > pageVersion)
    throw refused("EVIDENCE_MISMATCH", "the extract says that a later version has made it", {
      field: "page",
      remedy: "check it with a newer version",
    });
  const cited = citedReadingOf(file, contexts);
  checkSealedTrees(cited, contexts);
  const disclosed = disclosedOf(contexts);
  const reading = cited && resolveCitations(cited, disclosed);
  if (cited === undefined || reading === undefined)
    throw refused("EVIDENCE_MISMATCH", "the extract cites a value that its entries lack", {
      field: "citation",
    });
  const { withEarlierWordings } = reading;
  const attributeNames = nameTableOf(reading.attributeNames ?? []);
  const today = (await readDisclosed(disclosed, { withEarlierWordings, attributeNames, isExtract: true }))
    ?.reading;
  const differences = today === undefined ? [noConversationToday] : extractDifferencesOf(reading, today);
  const extendedRelease =
    differences.length > 0 && today !== undefined && isExtractExtendedBy(reading, today)
      ? await releaseThatReads({ reading, contexts }, file.version)
      : undefined;
  return { reading, cited, contexts, differences, extendedRelease, sealers };
}

/** Returns undefined unless the file has a reading of its own version, and of exactly its contexts. */
function citedReadingOf(
  file: WithoutPage,
  contexts: readonly ProvenContext[],
): Reading<Citation> | undefined {
  const isDrawn = file.version > 1 && file.version <= pageVersion;
  const parsed = isDrawn && file.reading !== undefined ? parseReading(file.reading) : undefined;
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

/** Returns the reading of a complete file if it quotes the entries, and gives the file's page. */
async function readingOfPage(
  file: ConversationFile,
  cited: Reading<Citation>,
  contexts: readonly ProvenContext[],
): Promise<Reading | undefined> {
  const reading = resolveCitations(cited, disclosedOf(contexts), file.page.length);
  return reading !== undefined && (await hasPageOf(file, { reading, contexts })) ? reading : undefined;
}

async function hasPageOf(file: ConversationFile, proven: ProvenConversation): Promise<boolean> {
  return file.page === pageOf(proven, file.version) || (await isReleasedPage(file, proven));
}

/** A text without a citation counts only if readers derive it too. */
function hasOnlyDerivedTexts(cited: Reading<Citation>, today: Reading | undefined): boolean {
  const derived = new Set(Array.from(textsOf(today?.messages ?? []), ({ text }) => text));
  return uncitedTextsOf(cited).every((text) => derived.has(text));
}

async function readingOfPage1(
  file: ConversationFile,
  signed: readonly SignedContext[],
  { hasher }: VerifyOptions,
): Promise<Reading | undefined> {
  const { drawPage1 } = await import("./page-1.ts");
  const drawn = file.reading === undefined ? await drawPage1(signed, hasher) : undefined;
  return drawn?.page === file.page ? drawn.reading : undefined;
}

/** Throws EVIDENCE_MISMATCH unless today's readers find one conversation in all contexts. */
function readingOfAll(contexts: readonly ProvenContext[], today: Reading | undefined): Reading {
  const id = contexts[0]?.contextId ?? "";
  if (today === undefined) throw mismatch("member", id, "is not the main context of a conversation");
  const members = new Set(today.members.map(({ contextId }) => contextId));
  const stranger = contexts.find(({ contextId }) => !members.has(contextId));
  if (stranger !== undefined) throw mismatch("member", stranger.contextId, `is no part of ${quote(id)}`);
  return today;
}
