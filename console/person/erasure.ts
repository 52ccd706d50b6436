/**
 * Asks the server for the plan of an erasure, and has it carried out.
 *
 * @module
 */

import { type ErasureReport, ErasureReportBuilder } from "../../src/client/erasure-report.ts";
import { readFailure } from "../../src/client/failure.ts";
import { explain, fetchFromServer, ledger, serverUrl } from "../shell/server.ts";

/** Without a prefix, the user's id in all applications. */
export interface Person {
  readonly user: string;
  readonly prefix?: string;
}

export type Subject = Person | { readonly conversationId: string };

export interface Application {
  readonly prefix: string;
  readonly conversations: number;
}

export interface Plan extends ErasureReport {
  /** The other people who lose messages. */
  readonly otherUsers: readonly string[];
  /** The scopes that the token lacks for it, in the server's words. */
  readonly refusal: string | undefined;
}

/** It has no report if the server has refused the erasure, or if its answer is lost. */
export interface Outcome {
  readonly report?: ErasureReport | undefined;
  readonly problem?: string | undefined;
}

const titlesMax = 1000;

/** Unlike the plain route, the stream gives the plan also to a token that may not carry it out. */
export async function planErasure(
  subject: Subject,
  also: readonly string[],
  signal: AbortSignal,
): Promise<Plan> {
  const builder = new ErasureReportBuilder(true);
  const request = { ...subject, also: [...also], dryRun: true };
  let usersOfChosen: readonly string[] | undefined;
  let refusal: string | undefined;
  try {
    for await (const event of ledger.erasureEvents(request, { signal })) {
      builder.add(event);
      if (event.case === "plan") usersOfChosen = event.value.otherUsers;
    }
  } catch (error) {
    const hasPlan = usersOfChosen !== undefined;
    if (!hasPlan || readFailure(error).code !== "PERMISSION_DENIED") throw error;
    refusal = explain(error);
  }
  const report = builder.build();
  const users = [...report.conversations.flatMap(({ otherUsers }) => otherUsers), ...(usersOfChosen ?? [])];
  return { ...report, otherUsers: [...new Set(users)], refusal };
}

/** Returns the folders of the chats. The plan's own list leaves out that of a chat which is traced, but unlike the others not stored. */
export function applicationsOf({ conversations }: Plan): Application[] {
  const chats = [...new Set(conversations.map(({ chat }) => chat))].sort();
  const folders = Map.groupBy(chats, (id) => id.slice(0, id.lastIndexOf("/") + 1));
  return Array.from(folders, ([prefix, ids]) => ({ prefix, conversations: ids.length }));
}

/** Returns the titles of a person's newest conversations by their ids. */
export async function titlesOf(subject: Subject, signal: AbortSignal): Promise<Map<string, string>> {
  if (!("user" in subject)) return new Map();
  const { conversations } = await ledger.conversations({ ...subject, limit: titlesMax, signal });
  return new Map(conversations.map(({ id, title, firstQuestion }) => [id, title || firstQuestion]));
}

/** A repetition no longer finds what is erased, so it does not tell whether a pending node has erased that too. */
export function withEarlier({ report, problem }: Outcome, earlier: ErasureReport | undefined): Outcome {
  if (report === undefined || earlier === undefined) return { report, problem };
  const repeated = new Set(report.erased.map(({ context }) => context));
  const before = earlier.erased.filter(({ context }) => !repeated.has(context));
  const nodes = [...(before.length > 0 ? earlier.pending : []), ...report.pending];
  const pending = [...new Map(nodes.map((each) => [each.node, each])).values()];
  const complete = report.complete && pending.length === 0;
  return { report: { ...report, erased: [...before, ...report.erased], pending, complete }, problem };
}

/** True if a plan takes a conversation, a context or a person that the shown one does not. New turns do not count. */
export function reachesFurther(plan: Plan, shown: Plan): boolean {
  const reachOf = ({ conversations, otherParts, otherUsers }: Plan): string[] => [
    ...conversations.map(({ id }) => `conversation ${id}`),
    ...otherParts.map(({ context, whole }) => `${whole ? "all" : "some"} ${context}`),
    ...otherUsers.map((user) => `user ${user}`),
  ];
  const known = new Set(reachOf(shown));
  return reachOf(plan).some((each) => !known.has(each));
}

/** Unlike the stream, the plain route goes on when the page is closed. */
export async function erase(subject: Subject, also: readonly string[], reason: string): Promise<Outcome> {
  const path = "user" in subject ? "" : `/${encodeURIComponent(subject.conversationId)}`;
  const query = new URLSearchParams("user" in subject ? { ...subject, reason } : { reason });
  for (const context of also) query.append("also", context);
  try {
    const answer = await fetchFromServer(`${serverUrl}/v1/conversations${path}?${query}`, {
      method: "DELETE",
    });
    if (answer.ok) return { report: (await answer.json()) as ErasureReport };
    if (answer.status === 414 || answer.status === 431)
      return { problem: "Nothing is erased: too many boxes are ticked for one request. Tick fewer." };
    const { report, detail } = (await answer.json()) as { report?: ErasureReport; detail?: string };
    return { report, problem: detail ?? `The server has answered with status ${answer.status}.` };
  } catch {
    return { problem: "The server's answer is lost, so it is not known what is erased." };
  }
}
