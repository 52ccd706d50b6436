/**
 * The values of the filter `agent`: the application that has sent a conversation, and the named agents in it.
 *
 * @module
 */

import { encodeName } from "../adapters/names.ts";
import type { Row } from "./rows/row.ts";
import { tracePrefixOf } from "../core/trace-contexts.ts";
import { keptText } from "./rows/step-rows.ts";
import type { Conversation } from "./conversation.ts";
import { frameworkFormatOf } from "./formats/formats.ts";
import { conversationSegmentOf } from "./formats/otel/pointers.ts";
import { percentDecoded } from "./formats/values.ts";

export type AgentHalf = Pick<Row, "id" | "source" | "steps" | "agents" | "users">;

const tracedAgentsMax = 8;

/** Takes all halves of a chat. */
export function hasAgent(halves: readonly AgentHalf[], agent: string): boolean {
  return halves.some(
    (half) =>
      applicationOf(half) === agent ||
      offeredApplicationOf(half) === agent ||
      half.agents?.includes(agent) === true ||
      half.steps.some((step) => step.agent === agent),
  );
}

/** Returns the values that are worth offering. Side calls have names too, but use no tools. */
export function offeredAgentsOf(half: AgentHalf): Set<string> {
  const names = new Set([offeredApplicationOf(half), ...(half.agents ?? [])]);
  for (const { kind, agent } of half.steps) if (kind === "tool" && agent !== undefined) names.add(agent);
  names.delete("");
  return names;
}

/** Takes a traced conversation. The id of a lone trace lacks its service, which is then the first of its agents. */
export function serviceOf(half: AgentHalf): string {
  return applicationOf(half) || (half.agents?.[0] ?? "");
}

/** Returns the value of `Row.agents`. */
export function tracedAgentsOf({ id, source, spans = [] }: Conversation): string[] | undefined {
  const segment = conversationSegmentOf(id);
  const own = spans.filter(({ contextId, conversation }) => contextId === id || conversation === segment);
  const names = new Set([
    ...own.flatMap(({ contextId, service }) => (contextId === id ? percentDecoded(service) : [])),
    ...own.flatMap(({ project }) => (project === undefined || project === "default" ? [] : project)),
    ...own.flatMap(({ agentName }) => agentName || []),
  ]);
  names.delete(applicationOf({ id, source }));
  return names.size === 0 ? undefined : [...names].slice(0, tracedAgentsMax).map(keptText);
}

/** Leaves out the folder that a chat store has for each user. */
function offeredApplicationOf(half: AgentHalf): string {
  const path = applicationOf(half);
  if (frameworkFormatOf(half.source ?? "")?.senderGuide.showsUserFolder === undefined) return path;
  const slash = path.lastIndexOf("/");
  const folder = path.slice(slash + 1);
  return half.users.some((user) => isNameOf(folder, user)) ? path.slice(0, Math.max(0, slash)) : path;
}

/** A long name is cut, and ends with `~` and a hash. */
function isNameOf(name: string, id: string): boolean {
  const [beginning = "", hash] = name.split("~");
  return hash === undefined ? encodeName(id) === name : encodeName(id).startsWith(beginning);
}

/** Returns the service of a traced conversation, or the adapter's prefix of a stored one. Empty if the id has neither. */
function applicationOf({ id, source }: Pick<Row, "id" | "source">): string {
  if (tracePrefixOf(id) !== undefined) return "";
  if (source === "otel") return percentDecoded(id.split("/").at(-2) ?? "");
  const ownPart = frameworkFormatOf(source ?? "")?.senderGuide.ownPart;
  const path = ownPart === undefined ? id : id.replace(ownPart, "");
  return path.slice(0, Math.max(0, path.lastIndexOf("/")));
}
