/**
 * Asks the server for the plan of an erasure, and has it carried out.
 *
 * @module
 */

import { type ErasureReport, ErasureReportBuilder } from "../../src/client/erasure-report.ts";
import { readFailure } from "../../src/client/failure.ts";
import { explain, ledger, serverUrl } from "../shell/server.ts";

/** A user without a prefix is erased in all applications. */
export type Subject = { readonly conversationId: string } | { readonly user: string; readonly prefix?: string };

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

/** Unlike the plain route, the stream gives the plan also to a token that may not carry it out. */
export async function planErasure(subject: Subject, also: readonly string[], signal: AbortSignal): Promise<Plan> {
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
    const answer = await fetch(`${serverUrl}/v1/conversations${path}?${query}`, { method: "DELETE" });
    if (answer.ok) return { report: (await answer.json()) as ErasureReport };
    if (answer.status === 414 || answer.status === 431)
      return { problem: "Nothing is erased: too many boxes are ticked for one request. Tick fewer." };
    const { report, detail } = (await answer.json()) as { report?: ErasureReport; detail?: string };
    return { report, problem: detail ?? `The server has answered with status ${answer.status}.` };
  } catch {
    return { problem: "The server's answer is lost, so it is not known what is erased." };
  }
}
