import type { VerifyChainOptions } from "../client/chain.ts";
import type { ProvenEvidence } from "../client/evidence.ts";
import { plainTextOf } from "../answers/evidence/markup.ts";
import { entryCountsOf } from "../answers/evidence/page.ts";
import { reportOf } from "../answers/evidence/report.ts";
import { type Acceptance, refusalOf, verifyConversation } from "../answers/evidence/verify.ts";
import { contextFacts } from "./chain-text.ts";
import type { CliIo } from "./cli-io.ts";
import { Ended, UsageError } from "./errors.ts";
import type { TimedEvidence } from "./verify-evidence.ts";

/** The entries are the signed ones, and this version can neither confirm the page nor show that it was edited. */
const disputedExitCode = 3;

/** Prints the verdict and the proven conversation, also of a file that is then refused. `timed` checks the stamp of a context. */
export async function printConversation(
  io: CliIo,
  text: string,
  { json, ...options }: VerifyChainOptions & Acceptance & { readonly json: boolean },
  timed: (context: ProvenEvidence) => TimedEvidence,
): Promise<void> {
  if (options.payload !== undefined)
    throw new UsageError("--payload belongs to evidence of an entry; a conversation's has its payloads");
  const verified = await verifyConversation(text, options);
  const { reading, page, missing, differences } = verified;
  const contexts = verified.contexts.map(({ proven }) => timed(proven));
  const trustsStamps = contexts.every(({ time }) => time?.isTrusted);
  const { verdict, record } = reportOf(verified, trustsStamps, options);
  const report = plainTextOf(verdict) + plainTextOf(record);
  const extract = { extract: reading.extract !== undefined, withheld: entryCountsOf(verified).withheld };
  const findings = {
    page,
    sealed: verified.sealers.length > 0,
    missing,
    differences,
    ...extract,
    contexts: contexts.map(contextFacts),
    text: report,
  };
  const facts = { proven: "conversation", contextId: reading.members[0]?.contextId, ...findings };
  const refusal = refusalOf(verified, options) ?? (verified.isDisputed && new Ended(disputedExitCode));
  // Also if the reader has closed standard output, which alone is a success.
  await io.stdout.write(json ? `${JSON.stringify(facts)}\n` : report).catch((error: unknown) => {
    throw refusal || error;
  });
  if (refusal) throw refusal;
}
