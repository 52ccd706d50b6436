/**
 * The request of an erasure of conversations, and its checks.
 *
 * @module
 */

import { patternPrefix } from "../../../core/context-pattern.ts";
import { type LedgerError, quote } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import { checkContextId } from "../../../core/validate.ts";
import { checkReason } from "../../../record/erasure/erasures.ts";
import type {
  EraseConversationsRequest,
  EraseConversationsResponse,
} from "../../../gen/converge/ledger/v1/erasure_pb.ts";
import { parsePattern } from "./namespace-pattern.ts";

type Fields = Omit<EraseConversationsRequest, "$typeName" | "$unknown">;

/** As EraseConversationsRequest. */
export type ErasureRequest = { readonly [Name in keyof Fields]?: Fields[Name] | undefined };

export type ErasureEvent = EraseConversationsResponse["event"];

/** At a pause the erasure has nothing to do but wait. */
export type ErasureStep = ErasureEvent | { readonly case: "pause"; readonly until: Promise<unknown> };

type Value = string | undefined;

const alsoMax = 2000;
const namespacesMax = 32;

/** Tells if the user's items in stores, and forks, are a part of the request. */
export function takesRelated({ related, onlyTraces }: ErasureRequest): boolean {
  return related ?? onlyTraces !== true;
}

/** Returns the name under which an erasure leaves what its repetition must know. */
export function keyOf({ user = "", conversationId }: ErasureRequest): string {
  return conversationId === undefined ? user : `conversation:${conversationId}`;
}

/** Throws INVALID_ARGUMENT. A variable that is empty by mistake must not erase more. */
export function checkRequest(request: ErasureRequest): void {
  const { conversationId, user, prefix, related, reason = "", also = [] } = request;
  if ((conversationId ?? user) === undefined)
    throw wrongSubject("user", user, "is missing", "name a conversation or a user");
  if (user?.trim() === "") throw wrongSubject("user", user, "is empty", "give the user's id");
  if (prefix !== undefined && (patternPrefix(prefix) ?? prefix) === "") {
    const remedy = "give the prefix of the application's conversations, or leave it out";
    throw wrongSubject("prefix", prefix, prefix === "" ? "is empty" : "matches everything", remedy);
  }
  if (conversationId !== undefined) {
    checkContextId(conversationId);
    const field = prefix ? "prefix" : "all_applications";
    if (prefix !== undefined || request.allApplications === true)
      throw wrongSubject(field, prefix, "needs a user, and no conversation", "leave it out");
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
function checkNamespaces(request: ErasureRequest): void {
  const { namespaces = [], user } = request;
  const wrong = (value: Value, text: string, remedy: string): LedgerError =>
    invalid("namespaces", value, text, remedy);
  if (namespaces.length > 0 && (user === undefined || !takesRelated(request)))
    throw wrong(namespaces[0], "a namespace pattern needs related and a user", "leave the pattern out");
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

export function wrongSubject(field: string, value: Value, fault: string, remedy: string): LedgerError {
  return invalid(field, value, `${field} ${fault}`, remedy);
}

function invalid(field: string, value: Value, text: string, remedy: string): LedgerError {
  return refused("ERASURE_SUBJECT_INVALID", text, { field, value: value?.slice(0, 64) ?? "", remedy });
}
