/**
 * Makes docs/reference/errors.md from the reasons in the code and their texts in `reason-texts.ts`.
 *
 * @module
 */

import { codeNumbers, type ErrorCode } from "../../src/core/errors.ts";
import { reasons, refused, type Reason } from "../../src/core/reasons.ts";
import { readSources } from "../../test/support/source-files.ts";
import { code, generatedNotice, literal, table } from "./markdown.ts";
import { otherReasonTexts, reasonTexts } from "./reason-texts.ts";

const introduction = `${generatedNotice("src/core/reasons.ts and scripts/manual")}

# Errors

Every error of [the API](api.md) has a gRPC code, a stable \`reason\` to match in programs, and a message for people. To see one, leave out the key of an append:

\`\`\`sh
curl -H 'content-type: application/json' -d '{"contextId":"demo"}' \\
  http://127.0.0.1:8080/converge.context.v1.ContextService/Append || true
\`\`\`

The details of an error are the same in every protocol:

| detail | content |
| --- | --- |
| \`google.rpc.ErrorInfo\` | the domain \`converge-ledger\`, the \`reason\`, and where they apply the metadata \`field\`, \`value\`, \`limit\`, \`remedy\` and \`sequence\` |
| \`google.rpc.BadRequest\` | the invalid fields |
| \`google.rpc.RetryInfo\` | how long to wait, if a retry can help |

A request that matches no method is answered in the caller's protocol: JSON for Connect, status headers for gRPC and gRPC-Web, [problem details](../guide/http.md#errors) below \`/v1/\`, and text for everything else.
The command line has [some reasons of its own](cli-output.md#errors), and so has [verification](cli-proofs.md#failures). The clients add these:

| reason | client | meaning | what to do |
| --- | --- | --- | --- |
| \`UNREACHABLE\` | both | no ledger answered; an append may or may not be stored | check the address, and retry with the same idempotency key |
| \`NO_SERVER\` | Python | \`Ledger.local()\` has found no executable | [install](../guide/python.md#install) the extra \`server\` |
| \`ERASURE_PENDING\` | Python | a node has not confirmed an adapter's erasure | see [While a node is down](../operations/adapters.md#while-a-node-is-down) |
| \`SEARCH_INCOMPLETE\` | Python | a search of LangGraph's store or ADK's memory would miss items, because the search index is incomplete | try again later, or check the server's \`--index\` |

## Reasons

The reasons are listed by their code. The \`remedy\` of an error may be more specific than the one given here.

- In these names, HOME means the leader of a context, and HOLDERS means its replicas.
- \`PEER_…\` reasons arise between nodes, which usually retry automatically. They rarely reach a client.
- "At startup" marks the reasons in the log of a server that cannot start.
- "Verification" marks the reasons of a client or command that checks evidence.`;

/** Returns the text of the page. Throws if the server raises a reason that has no text, or a text has no reason. */
export async function errorsPage(): Promise<string> {
  requireTexts(await raisedReasons());
  const codes = (Object.keys(codeNumbers) as ErrorCode[]).toSorted();
  const sections = codes.map(
    (name) => `### ${name}\n\n${table(["reason", "meaning", "what to do"], rowsOf(name))}`,
  );
  return [introduction, ...sections].join("\n\n");
}

function rowsOf(errorCode: ErrorCode): string[][] {
  const texts: Record<string, string | readonly string[]> = {
    ...reasonTexts[errorCode],
    ...otherReasonTexts[errorCode],
  };
  return Object.entries(texts)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([reason, text]) => [
      code(reason),
      ...(typeof text === "string" ? [text, remedyOf(reason as Reason)] : text),
    ]);
}

function remedyOf(reason: Reason): string {
  return literal(refused(reason, "").facts.remedy ?? "");
}

/** The types cover the reasons of core/reasons.ts. This covers the others. */
function requireTexts(raised: ReadonlySet<string>): void {
  const typed = namesOf(reasons);
  const others = namesOf(otherReasonTexts);
  const faults = [
    ...[...raised.union(typed).difference(namesOf(reasonTexts).union(others))].map(
      (name) => `${name} has no text`,
    ),
    ...[...others.difference(raised)].map((name) => `${name} is never raised`),
  ];
  if (faults.length > 0) throw new Error(`scripts/manual/reason-texts.ts: ${faults.join(", ")}`);
}

function namesOf(byCode: Readonly<Record<string, object>>): Set<string> {
  return new Set(Object.values(byCode).flatMap((byReason) => Object.keys(byReason)));
}

/** Returns the reasons that the server's sources give an error without `refused`. */
async function raisedReasons(): Promise<Set<string>> {
  // core/validate.ts makes these from the name of the field.
  const raised = new Set([
    ...["CONTEXT_ID", "KEY"].flatMap((field) => [`${field}_MISSING`, `${field}_CONTROL_CHARACTER`]),
    ...["CONTEXT_ID", "KEY", "METADATA", "IDEMPOTENCY_KEY"].map((field) => `${field}_TOO_LONG`),
  ]);
  for (const { path, text } of await readSources("src")) {
    if (/^src\/(?:cli|client|config)/.test(path)) continue;
    for (const [, ...names] of text.matchAll(/reason: (?:.* \? "([A-Z][A-Z\d_]+)" : )?"([A-Z][A-Z\d_]+)"/g))
      for (const name of names) if (name !== undefined) raised.add(name);
  }
  return raised;
}
