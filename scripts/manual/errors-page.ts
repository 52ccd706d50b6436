/**
 * Makes docs/reference/errors.md from the reasons in the code and their texts in `reason-texts.ts`.
 *
 * @module
 */

import { codeNumbers, type ErrorCode } from "../../src/core/errors.ts";
import { reasons } from "../../src/core/reasons.ts";
import { readSources } from "../../test/support/source-files.ts";
import { code, generatedNotice } from "./markdown.ts";
import { otherReasonTexts, reasonTexts } from "./reason-texts.ts";

const introduction = `${generatedNotice("src/core/reasons.ts and scripts/manual")}

# Errors

Every error of [the API](api.md) has a gRPC code, a stable \`reason\` to match in programs, and a message for people. Where they apply, it also has \`field\`, \`value\`, \`limit\`, \`sequence\`, and a \`remedy\` that says what to do.

gRPC, Connect and gRPC-Web carry these in \`google.rpc.ErrorInfo\`, with the domain \`converge-ledger\`. \`BadRequest\` lists invalid fields, and \`RetryInfo\` says how long to wait. Plain HTTP sends [problem details](http.md#statuses).

[The command line](cli-output.md#errors) and [verification](proofs.md#failures) have some reasons of their own. The clients add these:

- \`UNREACHABLE\`: no ledger answered, so an append may or may not be stored. Check the address, and retry with the same idempotency key.
- \`NO_SERVER\`: Python's \`Ledger.local()\` has found no executable. [Install](../guide/install.md#python) the extra \`server\`.
- \`ERASURE_PENDING\`: [a node has not confirmed](../guide/adapters.md#while-a-node-is-down) the erasure of an adapter in Python.
- \`SEARCH_INCOMPLETE\`: in Python, a search of LangGraph's store or ADK's memory would miss items. Try again later, or check the server's \`--index\`.

## Reasons

The reasons are listed by their code. Where no advice is given, follow the error's \`remedy\`.

In these names, HOME means the leader of a context, and HOLDERS means its replicas. \`PEER_…\` reasons arise between nodes, which usually retry automatically. "At startup" marks the reasons of a server that cannot start, and "verification" those of a client that checks evidence.`;

/** Returns the text of the page. Throws if the server raises a reason that has no text, or a text has no reason. */
export async function errorsPage(): Promise<string> {
  requireTexts(await raisedReasons());
  const codes = (Object.keys(codeNumbers) as ErrorCode[]).toSorted();
  const sections = codes.map((name) => `### ${name}\n\n${itemsOf(name).join("\n")}`);
  return [introduction, ...sections].join("\n\n");
}

function itemsOf(errorCode: ErrorCode): string[] {
  const texts: Record<string, string | readonly string[]> = {
    ...reasonTexts[errorCode],
    ...otherReasonTexts[errorCode],
  };
  return Object.entries(texts)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([reason, text]) => {
      const [meaning, advice] = [text].flat();
      return `- ${code(reason)}: ${meaning}.${advice === undefined ? "" : ` ${sentence(advice)}`}`;
    });
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1)}.`;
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
