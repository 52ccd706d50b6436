import type { ProvenEvidence, VerifyEvidenceOptions } from "../client/evidence.ts";
import { plainTextOf } from "../conversations/evidence/markup.ts";
import { reportOf } from "../conversations/evidence/report.ts";
import { checkAcceptable, type Tolerance, verifyConversation } from "../conversations/evidence/verify.ts";
import { signerName } from "../proofs/tlog/verifier-key.ts";
import type { CliIo } from "./cli-io.ts";
import { UsageError } from "./errors.ts";
import type { SignedTime } from "./verify-evidence.ts";

/** Prints the verdict and the proven conversation, also of a file that is then refused. `timeOf` checks the stamp of a context. */
export async function printConversation(
  io: CliIo,
  text: string,
  { json, ...options }: VerifyEvidenceOptions & Tolerance & { readonly json: boolean },
  timeOf: (context: ProvenEvidence) => SignedTime | undefined,
): Promise<void> {
  if (options.payload !== undefined)
    throw new UsageError("--payload belongs to evidence of an entry; a conversation's has its payloads");
  const verified = await verifyConversation(text, options);
  const times = verified.contexts.map(({ proven }) => timeOf(proven));
  const { verdict, record } = reportOf(
    verified,
    times.every((time) => time?.isTrusted),
  );
  const report = plainTextOf(verdict) + plainTextOf(record);
  const facts = {
    proven: "conversation",
    contextId: verified.conversation.id,
    pageIntact: verified.isPageIntact,
    missing: verified.missing,
    contexts: verified.contexts.map(({ contextId, entries, root, gaps, proven }) => ({
      contextId,
      size: String(entries.length),
      root: root.toBase64(),
      erased: gaps.map(({ from, to }) => ({ from: String(from), to: String(to) })),
      signers: proven.signers.map(signerName),
      cosigners: proven.cosigners?.map(({ name }) => name),
    })),
    text: report,
  };
  try {
    await io.stdout.write(json ? `${JSON.stringify(facts)}\n` : report);
  } finally {
    // Also if the reader has closed standard output, which alone is a success.
    checkAcceptable(verified, options);
  }
}
