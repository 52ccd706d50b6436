/**
 * The request of an erasure of conversations, and its checks.
 *
 * @module
 */

import type { EntryReference } from "../../core/causes.ts";
import { patternPrefix } from "../../core/context-pattern.ts";
import { type LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { checkContextId } from "../../core/validate.ts";
import { checkReason } from "../../record/erasure/erasures.ts";
import type { EraseConversationsResponse } from "../../gen/converge/ledger/v1/erasure_pb.ts";
import { parsePattern } from "./namespace-pattern.ts";
import type { ErasurePort } from "./port.ts";

/** As EraseConversationsRequest. */
export interface ErasureRequest {
  readonly conversationId?: string | undefined;
  readonly user?: string | undefined;
  readonly prefix?: string | undefined;
  readonly dryRun?: boolean | undefined;
  readonly reason?: string | undefined;
  readonly wholeTraces?: boolean | undefined;
  readonly related?: boolean | undefined;
  readonly keepDeniedHalves?: boolean | undefined;
  readonly also?: string[] | undefined;
  readonly onlyTraces?: boolean | undefined;
  readonly namespaces?: string[] | undefined;
}

export type ErasureEvent = EraseConversationsResponse["event"];

/** At a pause the erasure has nothing to do but wait. */
export type ErasureStep = ErasureEvent | { readonly case: "pause"; readonly until: Promise<unknown> };

/** One running erasure. */
export interface Erasure {
  readonly port: ErasurePort;
  readonly request: ErasureRequest;
  /** Its limits. Unlike gaps, a repetition does not remove them. */
  readonly notices: Set<string>;
  /** True if the plan is for a copy that the person gets, so that a chance likeness must add nobody's turn. */
  readonly discloses?: boolean;
  /** The plan adds the user's traced conversations and lone traces that lack the prefix, and are no half of a chat. */
  readonly tracedOutside?: Set<string>;
  /** Notes a record that a node has not confirmed, for the repetition of the erasure. */
  readonly notePending?: (record: EntryReference) => Promise<void>;
}

const alsoMax = 2000;
const namespacesMax = 32;

/** Throws INVALID_ARGUMENT. A variable that is empty by mistake must not erase more. */
export function checkRequest(request: ErasureRequest): void {
  const { conversationId, user, prefix, related, reason = "", also = [] } = request;
  if ((conversationId === undefined) === (user === undefined)) {
    const fault = user === undefined ? "is missing" : "is given beside a conversation";
    throw wrongSubject("user", user, fault, "name either one conversation or one user");
  }
  if (user?.trim() === "") throw wrongSubject("user", user, "is empty", "give the user's id");
  if (prefix !== undefined && (patternPrefix(prefix) ?? prefix) === "") {
    const remedy = "give the prefix of the application's conversations, or leave it out for all applications";
    throw wrongSubject("prefix", prefix, prefix === "" ? "is empty" : "matches everything", remedy);
  }
  if (conversationId !== undefined) {
    checkContextId(conversationId);
    if (prefix !== undefined) throw wrongSubject("prefix", prefix, "needs a user", "leave it out");
    if (related === true) throw wrongSubject("related", "true", "needs a user", "leave it out");
  }
  if (request.onlyTraces === true && (related === true || also.length > 0))
    throw wrongSubject("only_traces", "true", "excludes related and also", "make two calls");
  if (also.length > alsoMax)
    throw wrongSubject("also", String(also.length), "has too many contexts", `give at most ${alsoMax}`);
  for (const contextId of also) checkContextId(contextId);
  checkNamespaces(request);
  checkReason(reason);
}

/** The texts do not name the field, because the command and HTTP call it `namespace`. */
function checkNamespaces({ namespaces = [], related }: ErasureRequest): void {
  const wrong = (value: string | undefined, text: string, remedy: string): LedgerError =>
    invalid("namespaces", value, text, remedy);
  if (namespaces.length > 0 && related !== true)
    throw wrong(
      namespaces[0],
      "a namespace pattern needs related and a user",
      "add related, or leave the pattern out",
    );
  if (namespaces.length > namespacesMax) {
    const text = `there are ${namespaces.length} namespace patterns, more than ${namespacesMax}`;
    throw wrong(String(namespaces.length), text, "use * for a label, or make several calls");
  }
  for (const text of namespaces) {
    const pattern = parsePattern(text);
    if ("fault" in pattern)
      throw wrong(text, `the namespace pattern ${quote(text)} ${pattern.fault}`, pattern.remedy);
  }
}

/** Takes the star off the end of a prefix, as the list does, unless ids begin with that very text. */
export async function withListedPrefix(port: ErasurePort, request: ErasureRequest): Promise<ErasureRequest> {
  const { prefix: given = "" } = request;
  const prefix = patternPrefix(given);
  if (prefix === undefined) return request;
  return await port.read(async (outlines) => {
    for await (const _ of outlines.contexts(given)) return request;
    return { ...request, prefix };
  });
}

function wrongSubject(field: string, value: string | undefined, fault: string, remedy: string): LedgerError {
  return invalid(field, value, `${field} ${fault}`, remedy);
}

function invalid(field: string, value: string | undefined, text: string, remedy: string): LedgerError {
  return refused("ERASURE_SUBJECT_INVALID", text, { field, value: value?.slice(0, 64) ?? "", remedy });
}

/** A half that the token may not read makes an erasure incomplete, unless the request lets such halves stay. */
export function reportDeniedHalf({ port, request, notices }: Erasure, text: string): void {
  (request.keepDeniedHalves === true ? notices : port.gaps).add(text);
}
