import type { MemberWatchItem } from "../../client/member-watch.ts";
import type { Member } from "../../gen/converge/ledger/v1/membership_pb.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { UsageError } from "../errors.ts";
import { printAnswer, writeCopiesText } from "../print.ts";
import type { Schemas, Session } from "../session.ts";
import { escapeText, row, table, textOrDash, timeText, valueName } from "../text.ts";

const grammar = {
  description: "list the members of the cluster as the server sees them, or forget a dead one",
  arguments: [
    ["[ACTION]", "forget: remove a dead member from the list of every node", { choices: ["forget"] }],
    ["[NAME]", "the member to forget"],
  ],
  options: { "-w, --watch": "print every change until Ctrl-C, across restarts of the server" },
  examples: `
Examples:
  converge-ledger members
  converge-ledger members --watch
  converge-ledger members --json
  converge-ledger members forget n-5f3c21aa

Text columns, separated by tabs: name, state, gossip address, gRPC address, version, since when it is in that state,
"self" for the node that answers, REPLICAS/WRITE-COPIES as in 3/majority, and "read-only" for a node that takes no appends now, or
"leaving" for one whose contexts others take over. On a terminal they are padded and have a heading. With --watch a line for each
change follows until Ctrl-C, beginning with the kind of change.`,
} as const satisfies Grammar;

/** `members [forget NAME]`: lists the members of the cluster, or takes one off. */
export const membersCommand = serverCommand(grammar, async (session, action, name, { watch }) => {
  if (action === undefined) return await (watch === true ? followMembers : listMembers)(session);
  if (typeof name !== "string") throw new UsageError("missing NAME: name the member to forget");
  if (watch === true) throw new UsageError("forget and --watch exclude each other");
  await session.client.membership.forget(name, { signal: session.signal });
  await session.io.stdout.write(
    session.json ? `${JSON.stringify({ forgotten: name })}\n` : row(["forgotten", escapeText(name)]),
  );
});

/** Prints the members of the cluster. */
async function listMembers(session: Session): Promise<void> {
  const { client, io, json, schemas, signal } = session;
  const answer = await client.membership.members({ signal });
  await printAnswer(session, answer, ({ members }) => membersText(session, members));
  if (json || answer.gossip?.on === true) return;
  const hasLeft = answer.members.some(({ isSelf, state }) => isSelf && state === schemas.MemberState.LEFT);
  await io.stderr.write(hasLeft ? gossipLeft : gossipOff);
}

/** Prints the members, and then every change until it is interrupted. */
async function followMembers(session: Session): Promise<void> {
  const { client, io, json, schemas, signal } = session;
  for await (const item of client.membership.watch({ signal })) {
    if (json) await io.stdout.write(jsonText(item, schemas));
    else if (item.kind === "members") await io.stdout.write(membersText(session, item.members));
    else
      await io.stdout.write(
        row([valueName(schemas.MemberChangeKind[item.change]), ...cells(item.member, schemas)]),
      );
  }
}

const gossipOff =
  "this node does not gossip: start it with --gossip or --join to make it a member of a cluster\n";
const gossipLeft =
  "this node has left its cluster: let it join again, or start it again, to see the others\n";

/** Returns the events that the server sends. */
function jsonText(item: MemberWatchItem, { create, jsonLine, WatchMembersResponseSchema }: Schemas): string {
  const events =
    item.kind === "change"
      ? [{ case: "change" as const, value: { kind: item.change, member: item.member } }]
      : [
          ...item.members.map((value) => ({ case: "member" as const, value })),
          { case: "complete" as const, value: {} },
        ];
  return events.map((event) => jsonLine(create(WatchMembersResponseSchema, { event }))).join("");
}

const heading = ["NAME", "STATE", "ADDRESS", "RPC", "VERSION", "SINCE", "", "COPIES", ""];

/** Returns a line for each member: in a terminal padded and with a heading, elsewhere with tabs between the columns. */
function membersText({ io, schemas }: Session, members: readonly Member[]): string {
  const rows = members.map((member) => cells(member, schemas));
  return io.stdout.isTerminal ? table([heading, ...rows]) : rows.map(row).join("");
}

function cells(member: Member, schemas: Schemas): string[] {
  const { name, state, gossipAddress, rpcAddress, version, stateSinceNs, isSelf, replicas, writeCopies } =
    member;
  const texts = [name, valueName(schemas.MemberState[state]), gossipAddress, rpcAddress, version];
  return [
    ...texts.map(textOrDash),
    timeText(stateSinceNs),
    isSelf ? "self" : "",
    // As in 3/majority: how many nodes keep a context, and how many of them acknowledge.
    replicas === 0 ? "-" : `${replicas}/${writeCopiesText(writeCopies, schemas)}`,
    member.leaving ? "leaving" : member.readOnly ? "read-only" : "",
  ];
}
