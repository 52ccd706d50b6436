/**
 * Verifies the evidence of a conversation with public keys. The file's page is only compared with the one that the entries give.
 *
 * @module
 */

import { verifyContexts } from "../../client/chain.ts";
import type { ProvenEvidence, VerifyEvidenceOptions } from "../../client/evidence.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { parseConversationFile } from "./file.ts";
import { openConversation, type ProvenConversation } from "./open.ts";
import { pageOf, pageVersion } from "./page.ts";

export interface VerifiedConversation extends ProvenConversation {
  /** How the file's page compares with the one that the entries give. `earlier` and `later`: another version has drawn another one. */
  readonly page: "same" | "differs" | "earlier" | "later";
}

/** Rejects like `verifyEvidence`, or with CONVERSATION_TOO_LARGE. Pass the result to {@link refusalOf}. */
export async function verifyConversation(
  text: string,
  options: Omit<VerifyEvidenceOptions, "payload">,
  ownVersion = pageVersion,
): Promise<VerifiedConversation> {
  const { page, version, contexts } = parseConversationFile(text);
  const texts = contexts.map((context) => context.evidence);
  const evidence = await verifyContexts(texts, options);
  const signed = contexts.map((context, at) => ({ ...context, proven: evidence[at] as ProvenEvidence }));
  const proven = await openConversation(signed, options.hasher);
  if (page === pageOf(proven)) return { ...proven, page: "same" };
  return { ...proven, page: version === ownVersion ? "differs" : version < ownVersion ? "earlier" : "later" };
}

/** Anybody can claim a version. Only an earlier one excuses a page, so that honest files stay valid. */
export function refusalOf(
  { missing: [first, ...others], page }: VerifiedConversation,
  acceptIncomplete = false,
): LedgerError | undefined {
  const more = others.length === 0 ? "" : ` and ${others.length} more`;
  if (first !== undefined && !acceptIncomplete)
    return refused(
      "EVIDENCE_MISMATCH",
      `the file lacks ${quote(first)}${more}, which the conversation names`,
      {
        field: "missing",
        remedy: "ask for a complete file, or accept the gap with --accept-incomplete",
      },
    );
  if (page === "same" || page === "earlier") return undefined;
  return refused("EVIDENCE_MISMATCH", "the page that the file shows is not the one that its evidence gives", {
    field: "page",
    remedy: page === "later" ? "check it with a newer version" : "ask for the file as it was made",
  });
}
