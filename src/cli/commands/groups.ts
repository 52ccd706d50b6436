import { refused } from "../../core/reasons.ts";
import type { GroupItem } from "../../client/group-calls.ts";
import { defined } from "../../core/defined.ts";
import { limits } from "../../core/limits.ts";
import type {
  DiscoveryServiceMembersResponse,
  GroupMember,
} from "../../gen/converge/ledger/v1/discovery_pb.ts";
import { readAll } from "../../system/tasks/read-all.ts";
import { argumentBytes, type CliIo } from "../cli-io.ts";
import { defineCommand, type Grammar, type OptionsOf } from "../command.ts";
import { UsageError } from "../errors.ts";
import { readInput } from "../input.ts";
import { metadataPair, serverOptions } from "../options.ts";
import { warnOfPattern } from "../patterns.ts";
import { printAnswer } from "../print.ts";
import { type Schemas, type Session, withSession } from "../session.ts";
import {
  clientPairText,
  escapeText,
  metadataText,
  payloadText,
  row,
  textOrDash,
  timeText,
  valueName,
} from "../text.ts";

const grammar = {
  description: "show or join the group of processes that work on a context, or send it a message",
  arguments: [
    ["<ACTION>", "what to do", { choices: ["members", "join", "send"] }],
    ["<CTX>", "the context whose group it is; it need not exist"],
    ["[TEXT]", "send: the message as text, or - to read it from standard input"],
  ],
  options: {
    "--name <NAME>": "join: a display name for this member",
    "--member-id <ID>":
      "join, send: the id of this member; without it join makes one, and send has no sender",
    "--meta <NAME=VALUE>": {
      help: "join: metadata that other members can read; may be repeated",
      parse: metadataPair,
      default: {},
    },
    ...serverOptions,
  },
  examples: `
Examples:
  converge-ledger groups join demo --name planner
  converge-ledger groups send demo "look at 17"
  converge-ledger groups send demo - < message.bin
  converge-ledger groups members demo

Processes that work on a context join its group, and get the messages that are sent to it. Messages are not stored: a process that
is not connected misses them. "join" continues until Ctrl-C, across restarts of the server. Two processes with one --member-id are one member.

Text columns, separated by tabs:
  join     the event (member, message, joined, updated, left), member id, name, and the payload of a message
  members  "member", member id, name, node id, time of joining, metadata
           "server", node id, name, gRPC address, state, and for the leader "leader" on a terminal, "home" in a pipe
           "watchers", node id, name, number of watchers
  send     the id of the message, the number of members present`,
} as const satisfies Grammar;

/** `groups members|join|send CTX`: the processes that belong to a context. */
export const groupsCommand = defineCommand(grammar, async ({ io }, action, context, text, options) => {
  if (action !== "send" && text !== undefined) throw new UsageError(`${action} takes no TEXT`);
  if (action === "send" && text === undefined)
    throw new UsageError('missing TEXT: give the message as text or as - ("" is empty)');
  await withSession(io, options, async (session) => {
    await warnOfPattern(session, context);
    if (text !== undefined) await sendToGroup(session, context, text, options.memberId);
    else await (action === "join" ? joinGroup : showGroup)(session, context, options);
  });
});

/** Prints who is in a group, who serves its context and who watches it. */
async function showGroup(session: Session, contextId: string): Promise<void> {
  const view = await session.client.groups.members(contextId, { signal: session.signal });
  // Scripts match the word "home".
  const leaderMark = session.io.stdout.isTerminal ? "leader" : "home";
  await printAnswer(session, view, (answer, schemas) => groupLines(answer, schemas, leaderMark));
}

function groupLines(
  { members, servers, watchers }: DiscoveryServiceMembersResponse,
  { MemberState }: Schemas,
  leaderMark: string,
): string {
  const lines = [
    ...members.map((member) => {
      const { nodeId, joinedAtNs, metadata } = member;
      const said = metadataText(Object.entries(metadata), clientPairText);
      return [...groupMemberCells("member", member), textOrDash(nodeId), timeText(joinedAtNs), said];
    }),
    ...servers.map(({ nodeId, name, rpcAddress, state, isHome }) => [
      "server",
      ...[nodeId, name, rpcAddress].map(textOrDash),
      valueName(MemberState[state]),
      isHome ? leaderMark : "",
    ]),
    ...watchers.map(({ nodeId, name, watchers: count, error }) => [
      "watchers",
      ...[nodeId, name].map(textOrDash),
      error === "" ? `${count}` : escapeText(error),
    ]),
  ];
  return lines.map(row).join("");
}

/** Is a member of a group, and prints what it hears until it is interrupted. */
async function joinGroup(
  { client, io, json, schemas, signal }: Session,
  contextId: string,
  { name = "", memberId, meta }: OptionsOf<typeof grammar>,
): Promise<void> {
  const who = { name, metadata: meta, ...defined({ memberId }) };
  for await (const item of client.groups.join(contextId, { ...who, signal })) {
    const { rows, event } = describeItem(item, schemas);
    const message = schemas.create(schemas.DiscoveryServiceJoinResponseSchema, { event });
    await io.stdout.write(json ? schemas.jsonLine(message) : rows.map(row).join(""));
  }
}

/** Returns the rows for people, and the event as the server sends it. */
function describeItem(item: GroupItem, { GroupChangeKind }: Schemas) {
  switch (item.kind) {
    case "joined":
      return {
        rows: item.members.map((member) => groupMemberCells("member", member)),
        event: { case: "joined" as const, value: { memberId: item.memberId, members: [...item.members] } },
      };
    case "change":
      return {
        rows: [groupMemberCells(valueName(GroupChangeKind[item.change]), item.member)],
        event: { case: "change" as const, value: { kind: item.change, member: item.member } },
      };
    case "message":
      return {
        rows: [["message", textOrDash(item.message.fromMemberId), "-", payloadText(item.message.payload)]],
        event: { case: "message" as const, value: item.message },
      };
  }
}

/** Sends a message, or standard input for "-", to everybody in a group. */
async function sendToGroup(session: Session, contextId: string, text: string, from = ""): Promise<void> {
  const { client, io, signal } = session;
  const payload = text === "-" ? await readMessage(io) : argumentBytes(text, io.rawArguments);
  const answer = await client.groups.broadcast(contextId, payload, { signal, fromMemberId: from });
  await printAnswer(session, answer, ({ id, members }) => row([id, members]));
}

async function readMessage(io: CliIo): Promise<Uint8Array> {
  const { groupPayloadBytesMax: limit } = limits;
  const payload = await readAll(readInput(io, "-"), limit);
  if (payload !== undefined) return payload;
  throw refused("GROUP_PAYLOAD_TOO_LARGE", `the message is over ${limit} bytes`, {
    field: "payload",
    value: `at least ${limit + 1}`,
    limit,
  });
}

/** Returns what happened or what it is, and who. */
function groupMemberCells(what: string, { memberId, name }: GroupMember): string[] {
  return [what, escapeText(memberId), textOrDash(name)];
}
