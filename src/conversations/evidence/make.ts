/**
 * Makes the evidence of a conversation, for the command line and the console.
 *
 * @module
 */

import { treeOf } from "../../client/chain.ts";
import { inBatches } from "../../client/chain-reader.ts";
import type { MadeEvidence } from "../../client/make-evidence.ts";
import type { LedgerClient } from "../../client/ledger-client.ts";
import { type ProveOptions, twoStepEvidence } from "../../client/when-cosigned.ts";
import { counted } from "../../core/counted.ts";
import { recordOf, sortMetadata } from "../../core/entry.ts";
import type { Hasher } from "../../core/hasher.ts";
import type { Entry } from "../../gen/converge/context/v1/context_pb.ts";
import { clientPort } from "../client-port.ts";
import type { ConversationPort } from "../conversation.ts";
import { sizeOf } from "../entry-size.ts";
import { conversationIdOf, membersOf, noConversation } from "../members.ts";
import { type BeyondPage, beyondPageOf } from "./beyond-page.ts";
import { type Citation, resolveCitations } from "./citation.ts";
import { citedReading, uncitedTextsOf } from "./cite.ts";
import { requestExtract } from "./extract/request.ts";
import { checkFileLimit, type EntryLine, formatConversationFile } from "./file.ts";
import { disclosedOf, erasuresOf, openContexts, type SignedContext } from "./open.ts";
import { pageOf, pageVersion, type ProvenConversation } from "./page.ts";
import { readDisclosed } from "./read-disclosed.ts";
import { formatReading } from "./reading-lines.ts";
import type { Place, Reading } from "./reading.ts";
import { verifyConversation } from "./verify.ts";

export interface ConversationOptions extends ProveOptions {
  /** Leaves out the entries that the page does not need. */
  readonly extract?: boolean | undefined;
  /** With `extract`: entries to leave out even if the page needs them. */
  readonly withhold?: readonly Place[] | undefined;
  /** Shows the earlier wordings of rewritten messages, which may have been redacted. */
  readonly withEarlierWordings?: boolean | undefined;
}

export interface MadeConversation extends ProvenConversation {
  /** The file. */
  readonly text: string;
  /** The keys that have signed, as the server names them. The file is verified with them. */
  readonly keys: readonly string[];
  /** The contexts that entries name, and that the file lacks. */
  readonly missing: readonly string[];
  readonly beyondPage: BeyondPage;
  /** Sentences about the page itself, which its maker should know before handing it over. */
  readonly warnings: readonly string[];
}

type Client = Pick<LedgerClient, "get" | "list" | "integrity" | "sealExtract">;

/** Takes any context of the conversation. A part that the caller may not read is `missing`. */
export async function proveConversation(
  client: Client,
  contextId: string,
  options: ConversationOptions,
): Promise<MadeConversation> {
  const {
    hasher,
    signal = new AbortController().signal,
    withhold = [],
    withEarlierWordings = false,
  } = options;
  const signed = await signMembers(client, contextId, { ...options, signal });
  const all = openContexts([...signed.values()], hasher);
  const whole = await readDisclosed(disclosedOf(all), { withEarlierWordings });
  if (whole === undefined) throw noConversation(contextId);
  const extract = options.extract
    ? await requestExtract(client, signed, { hasher, signal, withhold, withEarlierWordings })
    : undefined;
  const lines = extract?.contexts ?? [...signed.values()];
  const contexts = extract === undefined ? all : openContexts(lines, hasher);
  const disclosed = disclosedOf(contexts);
  const cited: Reading<Citation> = extract?.cited ?? (await citedReading(whole, disclosed));
  const reading = resolveCitations(cited, disclosed);
  if (reading === undefined) throw new Error("the conversation's texts cannot be cited; nothing was written");
  const text = formatConversationFile({
    page: pageOf({ reading, contexts }),
    version: pageVersion,
    reading: extract?.reading ?? formatReading({ version: pageVersion, reading: cited }),
    contexts: lines,
    seal: extract?.seal,
  });
  const keysOf = ({ contextId: id }: Pick<Place, "contextId">): readonly string[] =>
    signed.get(id)?.keys ?? [];
  const keys = [...new Set([...contexts.flatMap(keysOf), ...(extract?.keys ?? [])])];
  if (extract !== undefined) await checkExtract(text, keys, hasher);
  const beyondPage = await beyondPageOf({ whole, reading, cited, disclosed });
  return { text, reading, contexts, keys, missing: reading.missing, beyondPage, warnings: warningsOf(cited) };
}

function warningsOf(cited: Reading<Citation>): string[] {
  const dropped = cited.messages.filter(
    ({ marks }) => marks.includes("removed") || marks.includes("branch"),
  ).length;
  const uncited = uncitedTextsOf(cited).length;
  const { extract } = cited;
  return [
    dropped > 0 &&
      `the page shows ${counted(dropped, "message")} that the application removed or abandoned, perhaps to redact`,
    uncited > 0 &&
      extract === undefined &&
      `${counted(uncited, "text")} could not be cited, so a later version may refuse the page; verify it with this version`,
    extract?.omittedEntries === 0 &&
      extract.trees.every(({ withheld }) => withheld.length === 0) &&
      "the page needs every entry, so this extract withholds nothing; a complete file has the same contents and proves more",
  ].filter((warning) => warning !== false);
}

/** The server has made the reading, so it is verified like any answer. */
async function checkExtract(text: string, keys: readonly string[], hasher: Hasher): Promise<void> {
  const [difference] = (await verifyConversation(text, { keys, hasher })).differences;
  if (difference !== undefined)
    throw new Error(
      "this version reads the conversation differently than the server; use the version of the server",
    );
}

/** Returns the signed entries of each member, in the order of the members. */
async function signMembers(
  client: Client,
  contextId: string,
  options: ProveOptions & { readonly signal: AbortSignal },
): Promise<Map<string, SignedContext & MadeEvidence>> {
  const { hasher, signal } = options;
  const onUnanswered = (nodes: readonly string[]): never => {
    throw new Error(`${nodes.join(", ")} did not answer, and may have parts of the conversation; try again`);
  };
  const live = clientPort(client, { signal, onUnanswered });
  const held = new Map<string, Entry[]>();
  const used = { entries: 0, bytes: 0 };
  const readOn = async (id: string, size: number): Promise<Entry[]> => {
    const entries = held.get(id) ?? [];
    for await (const entry of entries.length < size ? live.entries(id, BigInt(entries.length)) : []) {
      checkFileLimit("entries", (used.entries += 1));
      checkFileLimit("bytes", (used.bytes += (sizeOf(entry) * 4) / 3));
      if (entries.push(entry) === size) break;
    }
    held.set(id, entries);
    return entries;
  };
  const port: ConversationPort = {
    ...live,
    async *entries(id, after) {
      yield* (held.get(id) ?? (await readOn(id, Infinity))).slice(Number(after));
    },
  };
  const id = await conversationIdOf(port, contextId);
  if (id === undefined) throw noConversation(contextId);
  const signed = new Map<string, SignedContext & MadeEvidence>();
  const sign = async (member: string): Promise<void> => {
    const last = { contextId: member, sequence: held.get(member)?.at(-1)?.sequence ?? 0n };
    const made = await twoStepEvidence({ client, signal }, last, options);
    const entries = linesOf(member, await readOn(member, treeOf(made.proven).size), hasher);
    signed.set(member, { ...made, evidence: made.text, entries });
  };
  // A context may grow until it is signed, and then name further members.
  for (;;) {
    const members = await membersOf(port, id, { marksWithheld: true });
    const ids = members.map((member) => member.contextId).filter((each) => held.get(each)?.length);
    checkFileLimit("contexts", ids.length);
    const unsigned = [...new Set(ids).difference(signed)];
    if (unsigned.length === 0)
      return new Map(ids.map((each) => [each, signed.get(each) as SignedContext & MadeEvidence]));
    await inBatches(unsigned, sign);
  }
}

/** Leaves out the contents of erased entries too that the server has not removed yet. */
function linesOf(contextId: string, entries: readonly Entry[], hasher: Hasher): EntryLine[] {
  const erasures = erasuresOf(entries);
  return entries.map((entry, index) => {
    if ((entry.erased ?? erasures[index]) !== undefined) return { erased: entry.contentHash };
    const metadata = sortMetadata(Object.entries(entry.metadata));
    const record = recordOf(contextId, { ...entry, sequence: index + 1, metadata }, hasher);
    return { record, payload: entry.payload };
  });
}
