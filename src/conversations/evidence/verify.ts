/**
 * Verifies the evidence of a conversation with public keys. The file's page is only compared with the one that the entries give.
 *
 * @module
 */

import { verifyContexts } from "../../client/chain.ts";
import type { ProvenEvidence, VerifyEvidenceOptions } from "../../client/evidence.ts";
import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { parseConversationFile } from "./file.ts";
import { openConversation, type ProvenConversation } from "./open.ts";
import { pageOf } from "./page.ts";

export interface VerifiedConversation extends ProvenConversation {
  /** False if a browser shows anything else than this version draws from the entries. */
  readonly isPageIntact: boolean;
}

export interface Tolerance {
  readonly acceptIncomplete?: boolean | undefined;
  readonly ignorePage?: boolean | undefined;
}

/** Rejects like `verifyEvidence`, or with CONVERSATION_TOO_LARGE. Pass the result to {@link checkAcceptable}. */
export async function verifyConversation(
  text: string,
  options: Omit<VerifyEvidenceOptions, "payload">,
): Promise<VerifiedConversation> {
  const { page, contexts } = parseConversationFile(text);
  const evidence = await verifyContexts(
    contexts.map((context) => context.evidence),
    options,
  );
  const signed = contexts.map((context, at) => ({ ...context, proven: evidence[at] as ProvenEvidence }));
  const proven = await openConversation(signed, options.hasher);
  return { ...proven, isPageIntact: page === pageOf(proven) };
}

/** Throws EVIDENCE_MISMATCH if the file lacks a part or has another page, unless the reader tolerates that. */
export function checkAcceptable(
  { missing: [first, ...others], isPageIntact }: VerifiedConversation,
  { acceptIncomplete = false, ignorePage = false }: Tolerance,
): void {
  if (first !== undefined && !acceptIncomplete) {
    const more = others.length === 0 ? "" : ` and ${others.length} more`;
    throw refused(
      "EVIDENCE_MISMATCH",
      `the file lacks ${quote(first)}${more}, which the conversation names`,
      {
        field: "missing",
        remedy: "ask for a complete file, or accept the gap with --accept-incomplete",
      },
    );
  }
  if (!isPageIntact && !ignorePage)
    throw refused(
      "EVIDENCE_MISMATCH",
      "the page that the file shows is not the one that its evidence gives",
      {
        field: "page",
        remedy:
          "rely only on the conversation that this check shows; --ignore-page accepts the file for that",
      },
    );
}
