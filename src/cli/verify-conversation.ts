import type { VerifyChainOptions } from "../client/chain.ts";
import type { ProvenEvidence } from "../client/evidence.ts";
import { plainTextOf } from "../conversations/evidence/markup.ts";
import { reportOf } from "../conversations/evidence/report.ts";
import { refusalOf, verifyConversation } from "../conversations/evidence/verify.ts";
import { signerName } from "../proofs/tlog/verifier-key.ts";
import type { CliIo } from "./cli-io.ts";
import { UsageError } from "./errors.ts";
import type { TimedEvidence } from "./verify-evidence.ts";

/** Prints the verdict and the proven conversation, also of a file that is then refused. `timed` checks the stamp of a context. */
export async function printConversation(
  io: CliIo,
  text: string,
  { json, ...options }: VerifyChainOptions & { readonly json: boolean },
  timed: (context: ProvenEvidence) => TimedEvidence,
): Promise<void> {
  if (options.payload !== undefined)
    throw new UsageError("--payload belongs to evidence of an entry; a conversation's has its payloads");
  const verified = await verifyConversation(text, options);
  const stamps = verified.contexts.map(({ proven }) => timed(proven).time?.isTrusted);
  const { verdict, record } = reportOf(verified, stamps.every(Boolean));
  const report = plainTextOf(verdict) + plainTextOf(record);
  const facts = {
    proven: "conversation",
    contextId: verified.conversation.id,
    page: verified.page,
    missing: verified.missing,
    contexts: verified.contexts.map(({ contextId, entries, root, proven }) => ({
      contextId,
      size: String(entries.length),
      root: root.toBase64(),
      erased: entries.filter((entry) => entry.erased).length,
      signers: proven.signers.map(signerName),
      cosigners: proven.cosigners?.map(({ name }) => name),
    })),
    text: report,
  };
  const refusal = refusalOf(verified, options.acceptIncomplete);
  // Also if the reader has closed standard output, which alone is a success.
  await io.stdout.write(json ? `${JSON.stringify(facts)}\n` : report).catch((error: unknown) => {
    throw refusal ?? error;
  });
  if (refusal) throw refusal;
}
