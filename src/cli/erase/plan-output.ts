import { withoutControls } from "../../core/utf8.ts";
import type {
  ErasurePlan,
  PlannedConversation,
  PlannedPart,
} from "../../gen/converge/ledger/v1/erasure_pb.ts";
import { countText, escapeText } from "../text.ts";

export function planJson(conversations: readonly PlannedConversation[], plan: ErasurePlan): string {
  // Unlike in the JSON of protobuf, empty fields are kept.
  const { otherUsers, ...rest } = plan;
  const json = JSON.stringify({ otherUsers, conversations, ...rest }, (name, value: unknown) => {
    if (name.startsWith("$")) return undefined;
    return typeof value === "bigint" ? String(value) : value;
  });
  return `${withoutControls(json)}\n`;
}

export function planText(
  conversations: readonly PlannedConversation[],
  { otherParts, otherUsers: usersBeside, stays, gaps }: ErasurePlan,
  onlyTraces: boolean,
): string {
  const noChat =
    gaps.length === 0 ? "no conversation names this user" : "no conversation of this user was found so far";
  const none = onlyTraces ? "no traced conversation was found" : noChat;
  const planned = new Set(
    conversations.flatMap(({ id, parts }) => parts.map(({ contextId }) => JSON.stringify([id, contextId]))),
  );
  // The records of another planned conversation do not stay.
  const withoutPlanned = (part: PlannedPart): PlannedPart => ({
    ...part,
    sharedWith: part.sharedWith.filter(
      (id) => part.whole || !planned.has(JSON.stringify([id, part.contextId])),
    ),
  });
  const inGroups = new Set(conversations.flatMap(({ otherUsers }) => otherUsers));
  const lines = [
    ...(inGroups.size === 0
      ? []
      : [`group chat: this also erases the messages of ${[...inGroups].join(", ")}`]),
    ...(conversations.length === 0 ? [none] : []),
    ...conversations.flatMap(({ id, otherUsers, sparedTurns, parts }) => [
      [`conversation ${id}`, ...otherUsers].join(", also of the user "),
      ...parts.map((part) => partLine(withoutPlanned(part))),
      ...(sparedTurns === 0 ? [] : [sparedLine(sparedTurns)]),
    ]),
    ...(otherParts.length === 0 ? [] : ["outside conversations", ...otherParts.map(partLine)]),
    ...usersBeside
      .filter((user) => !inGroups.has(user))
      .map((user) => `also erased: the records of the user ${user} in these traces`),
    ...stays.map(({ contextId, why }) => `stays: ${contextId} (${why})`),
  ];
  return lines.map((line) => `${escapeText(line)}\n`).join("");
}

function sparedLine(sparedTurns: number): string {
  const turns = countText(sparedTurns, "turn", "turns");
  return `  spared: ${turns} of other users with this id, unless you add --whole-traces`;
}

function partLine(part: PlannedPart): string {
  const { contextId, role, entries = 0, whole, sharedWith, commonSpans, erased } = part;
  const some = whole ? "all entries" : countText(entries);
  const line = `  ${role.padEnd(8)} ${contextId}: ${erased ? "already erased" : some}`;
  if (sharedWith.length === 0) return line;
  const others = sharedWith.join(", ");
  if (whole) return `${line}, also those of ${others}`;
  const common = commonSpans === 0 ? "" : ` and ${countText(commonSpans, "common span", "common spans")}`;
  return `${line}; shared: the records of ${others}${common} stay, unless you add --whole-traces`;
}
