/**
 * Refuses a request that fits people who may be different: one user id in several applications, or one conversation id of unrelated
 * users. The choices come from the plan, so they name only what the caller may read.
 *
 * @module
 */

import { patternPrefix } from "../../../core/context-pattern.ts";
import { type LedgerError, quote } from "../../../core/errors.ts";
import { refused } from "../../../core/reasons.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { isScrubbed } from "../../../readers/formats/otel/users/shared-id.ts";
import { digestOf, isTraced } from "../model/chat-link.ts";
import type { Chat, Plan } from "../model/chat.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { Part } from "../model/parts.ts";
import type { Erasure } from "../model/port.ts";
import { type ErasureRequest, wrongSubject } from "../model/request.ts";
import { requireReadablePrefix } from "../model/scopes.ts";
import { Person } from "../shared-ids/person.ts";
import { withoutOthersTurns } from "../shared-ids/sparing.ts";
import { applicationsOf, type UsersApplication } from "./places.ts";
import { listedIds } from "./user-search.ts";
import { firstContexts } from "../model/reads.ts";
import { overlap } from "../model/names.ts";

/** A failure travels in headers, which proxies limit. */
const choicesBytesMax = 1000;
const prefixRemedy = "end it with / for a folder, or with * for any ids that begin so";

/** A prefix that ends within a name stands for the folder of that name. A final star makes it plain text, unless ids begin with it. */
export async function withCheckedPrefix(erasure: Erasure): Promise<ErasureRequest> {
  const { port, request } = erasure;
  const { user = "", prefix: given } = request;
  if (given === undefined) return request;
  const text = patternPrefix(given);
  const isLiteral = text === undefined || (await firstContexts(port, given, 1)).length > 0;
  const isName = /[\p{L}\p{N}\p{M}]$/u.test(given);
  const prefix = isName ? `${given}/` : isLiteral ? given : text;
  requireReadablePrefix(erasure, prefix);
  // With `shop` for `shop-7`, an empty folder would pass for a complete answer.
  const rests = isName
    ? await Array.fromAsync(listedIds(erasure, user, given), (id) => id.slice(given.length))
    : [];
  if (!rests.some((rest) => rest.startsWith("/")) && rests.some((rest) => !/^[\p{L}\p{N}].*\//u.test(rest)))
    throw wrongSubject("prefix", given, "ends within a name", prefixRemedy);
  return { ...request, prefix };
}

/** Returns a prefix of each application that has the request's user. */
export async function requireOneApplication(
  erasure: Erasure,
  chats: readonly Chat[],
  otherParts: readonly Part[],
): Promise<string[]> {
  const { user, allApplications } = erasure.request;
  const applications = user === undefined ? [] : await applicationsOf(erasure, user, chats, otherParts);
  const doubt = allApplications === true ? undefined : await doubtAbout(erasure, user ?? "", applications);
  if (doubt === undefined) return applications.map(({ name }) => name);
  const people = applications.map(({ name, prefixes }) => [name, prefixes] as const);
  throw ambiguous(`the user ${quote(user ?? "")} ${doubt}`, people, "prefix", "all_applications");
}

/** After one person of two is erased, a request that repeats the refused one must not take the other. */
async function doubtAbout(
  { port, request }: Erasure,
  user: string,
  applications: readonly UsersApplication[],
): Promise<string | undefined> {
  const [only, second] = applications;
  if (second !== undefined) return `may be another person in each of ${applications.length} applications`;
  if (only === undefined || request.prefix !== undefined) return undefined;
  const recent = await port.links.markers.erasuresOf(digestOf(user));
  const latest = recent.findLast(({ prefix }) => port.mayReadWithin(prefix));
  const isSame = (place: string): boolean => only.prefixes.some((prefix) => overlap(prefix, place));
  return latest === undefined || [latest.prefix, ...latest.folders].some(isSame)
    ? undefined
    : `was erased in ${quote(latest.prefix)}, and may be another person in the application that is left`;
}

/** Takes a chat that is named by its id alone. In a group chat, the later turns have the words of the first speaker. */
export async function requireOneGroup(erasure: Erasure, chat: Chat): Promise<Chat> {
  const plans = await Array.fromAsync(chat.plans, async (plan): Promise<Plan> => {
    if (!isTraced(plan) || plan.person !== undefined || plan.parts.length === 0) return plan;
    // The plan has read the users of a conversation's traces, but not those of other records.
    const named = new Set(plan.parts.flatMap(({ users = [] }) => users));
    const hasUnread = tracePrefixOf(plan.id) !== undefined || plan.parts.some(({ role }) => role === "logs");
    const users = named.size > 1 || hasUnread ? await usersIn(erasure.port, plan) : [];
    const traces = plan.parts.filter(({ role, isErased }) => role === "trace" && isErased !== true);
    const isAnybodys = isScrubbed(plan.id) && named.size === 0 && traces.length > 1;
    if (users.length < 2 && !isAnybodys) return plan;
    const spared = async (): Promise<number | undefined> => {
      const first = new Person(users.slice(0, 1), []);
      return (await withoutOthersTurns({ ...erasure, notices: new Set() }, plan, first)).sparedTurns;
    };
    if (erasure.request.wholeTraces === true || (!isAnybodys && (await spared()) === undefined))
      return { ...plan, otherUsers: users };
    const fault = `users who may be unrelated share the conversation id ${quote(plan.id)}`;
    const people = users.map((user): Choice => [user, [user]]);
    throw ambiguous(fault, people, "user", "whole_traces");
  });
  return { ...chat, plans };
}

/** A name, and the values of the field that select that person. */
type Choice = readonly [string, readonly string[]];

function ambiguous(fault: string, people: readonly Choice[], field: string, all: string): LedgerError {
  let bytes = 0;
  const told = people.filter((each) => (bytes += encodeURI(JSON.stringify(each)).length) <= choicesBytesMax);
  const names = [...told.map(([name]) => quote(name)), ...(told.length < people.length ? ["…"] : [])];
  return refused("SUBJECT_AMBIGUOUS", names.length === 0 ? fault : `${fault}: ${names.join(", ")}`, {
    field,
    value: JSON.stringify(told.map(([, values]) => values)),
    remedy: `nothing was done; choose one with ${field} (--${field}), or all of them with ${all} (--${all.replace("_", "-")})`,
  });
}
