/**
 * Edits evidence as a forger would who has this program: the page is drawn again, so that it fits the edited reading.
 *
 * @module
 */

import { verifyContexts } from "../../src/client/chain.ts";
import type { ProvenEvidence } from "../../src/client/evidence.ts";
import { type Citation, resolveCitations } from "../../src/answers/evidence/citation.ts";
import {
  type ConversationFile,
  formatConversationFile,
  parseConversationFile,
} from "../../src/answers/evidence/file.ts";
import { disclosedOf, openContexts, type ProvenContext } from "../../src/answers/evidence/open.ts";
import { pageOf, pageVersionOf } from "../../src/answers/evidence/page.ts";
import { formatReading, parseReading } from "../../src/answers/evidence/reading-lines.ts";
import type { Reading, ReadingMessage } from "../../src/answers/evidence/reading.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { createCheckpointSigner, newSigningKey } from "../../src/record/proofs/keys/ed25519.ts";
import { extractSealText } from "../../src/core/tlog/extract-seal.ts";

const origin = "converge.local/another-node";
const signingKey = newSigningKey();

export type CitedMessage = ReadingMessage<Citation>;

export function citedReadingIn(text: string): Reading<Citation> {
  const parsed = parseReading(parseConversationFile(text).reading ?? "");
  if (parsed === undefined) throw new Error("the file has no reading");
  return parsed.reading;
}

async function contextsIn(file: ConversationFile, key: string): Promise<ProvenContext[]> {
  const hasher = await loadHasher();
  const texts = file.contexts.map(({ evidence }) => evidence);
  const evidence = await verifyContexts(texts, { keys: [key], hasher });
  const signed = file.contexts.map((context, at) => ({ ...context, proven: evidence[at] as ProvenEvidence }));
  return openContexts(signed, hasher);
}

/** The page stays as it is if a citation of the edited reading leads nowhere. */
export async function withReading(
  text: string,
  key: string,
  edit: (reading: Reading<Citation>) => Reading<Citation>,
): Promise<string> {
  const file = parseConversationFile(text);
  const contexts = await contextsIn(file, key);
  const cited = edit(citedReadingIn(text));
  const reading = resolveCitations(cited, disclosedOf(contexts));
  return formatConversationFile({
    ...file,
    page: reading === undefined ? file.page : pageOf({ reading, contexts }, file.version),
    reading: formatReading({ version: file.version, reading: cited }),
  });
}

/** Makes a sealed complete file look like one of 0.7.0, which has no seal. */
export function withoutSeal(text: string, key: string): Promise<string> {
  const { trees: _trees, ...reading } = citedReadingIn(text);
  const file = { ...parseConversationFile(text), seal: undefined, version: pageVersionOf(reading) };
  return withReading(formatConversationFile(file), key, () => reading);
}

/** Seals a file again, as an operator would who signs a false reading. Returns the file, and the key of the new seal. */
export async function resealed(text: string): Promise<[file: string, key: string]> {
  const hasher = await loadHasher();
  const file = parseConversationFile(text);
  const keys = { current: () => ({ active: [signingKey], retired: [] }) };
  const signer = createCheckpointSigner({ logName: origin, keys, hasher });
  const seal = await signer.sign(origin, extractSealText(file.reading ?? "", hasher));
  const [key = ""] = await signer.verifierKeys(origin);
  return [formatConversationFile({ ...file, seal }), key];
}

export function withMessages(
  text: string,
  key: string,
  edit: (messages: readonly CitedMessage[]) => readonly CitedMessage[],
): Promise<string> {
  return withReading(text, key, (reading) => ({ ...reading, messages: edit(reading.messages) }));
}
