/**
 * The values of the filter `agent`: the application that has sent a conversation, and the named agents in it. Also those
 * of the filter `sender`.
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
import type { Span } from "./formats/otel/trace.ts";
import { percentDecoded } from "./formats/values.ts";

export type AgentHalf = Pick<Row, "id" | "source" | "steps" | "agents" | "senders" | "users">;

export type NamingSpan = Pick<Span, "contextId" | "conversation" | "service" | "project" | "agentName">;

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

/** Returns the values that are worth offering. `toolAgents` are those of its tool calls: side calls have names too, but use no tools. */
export function offeredAgentsOf(half: AgentHalf, toolAgents: Iterable<string>): Set<string> {
  const names = new Set([offeredApplicationOf(half), ...(half.agents ?? []), ...toolAgents]);
  names.delete("");
  return names;
}

/** Takes a traced conversation. The id of a lone trace lacks its service, which is then the first of its agents. */
export function serviceOf(half: AgentHalf): string {
  return applicationOf(half) || (half.agents?.[0] ?? "");
}

/** Returns the value of `Row.agents`. */
export function tracedAgentsOf({
  id,
  source,
  spans = [],
}: Pick<Conversation, "id" | "source"> & { readonly spans?: readonly NamingSpan[] }): string[] | undefined {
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

/** Takes all halves of a chat, and the prefix of a sender with its service. */
export function hasSender(halves: readonly AgentHalf[], sender: string): boolean {
  return halves.some((half) => {
    if (half.source !== "otel")
      return [applicationOf(half), offeredApplicationOf(half)].some(
        (path) => (path ? `${path}/` : "-") === sender,
      );
    const prefix = tracePrefixOf(half.id) ?? half.id.replace(/[^/]*\/[^/]*$/, "");
    return [applicationOf(half), ...(half.senders ?? [])].some((service) => prefix + service === sender);
  });
}

/** Returns the spans of a traced conversation, and by service its calls, or else all of them. */
export function sentSpansOf({ id, spans: ofTraces = [] }: Conversation): {
  spans: readonly Span[];
  byService: Map<string, Span[]>;
} {
  const segment = conversationSegmentOf(id);
  const spans =
    tracePrefixOf(id) === undefined ? ofTraces.filter((span) => span.conversation === segment) : ofTraces;
  const calls = spans.filter(({ kind }) => kind !== "other");
  return { spans, byService: Map.groupBy(calls.length > 0 ? calls : spans, ({ service }) => service) };
}

/** Returns the value of `Row.senders`. */
export function tracedSendersOf(conversation: Conversation): string[] | undefined {
  if (conversation.source !== "otel") return undefined;
  const services = Array.from(sentSpansOf(conversation).byService.keys(), percentDecoded);
  const others = services.filter((service) => service !== applicationOf(conversation));
  return others.length === 0 ? undefined : others;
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
