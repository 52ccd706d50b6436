/**
 * The files that tell the person what a copy has and lacks. They only count what is left out, because its ids may be other people's.
 *
 * @module
 */

import { counted } from "../../core/counted.ts";
import { safeJson } from "../../core/utf8.ts";
import type { ExportOutcome } from "../../gen/converge/ledger/v1/erasure_pb.ts";
import type { ListedConversation } from "./chat-files.ts";
import type { CopyFile } from "./files.ts";

const legend = `How to read a conversation

  - Open its .txt file with any text editor. Times are in UTC.
  - "user" marks a message that you wrote, unless it is marked as another person's.
  - "assistant" marks an answer from a program or from staff, with the name of any AI model.
  - "call" marks an action of the program, such as looking up an order, and then its result.
  - "feedback" marks a rating or a note on the message above it.
  - "system" marks the place of the application's instructions to the AI model.
`;

export function indexFilesOf(
  user: string,
  listed: readonly ListedConversation[],
  outcome: ExportOutcome,
  hasAttachments: boolean,
): CopyFile[] {
  const { complete, items, records } = outcome;
  const [gaps, doubtful, made] = [outcome.gaps.length, outcome.doubtful.length, new Date()];
  const index = { user, made, complete, gaps, doubtful, items, records, conversations: listed };
  const warning = `THIS COPY IS INCOMPLETE. It has ${counted(gaps, "gap")}: data that could not be read, or that its maker\nmay not read. Ask for a new copy.\n`;
  const readme = [
    `The data of the user ${safeJson(user)}, copied at ${made.toISOString()}\n`,
    ...(complete ? [] : [warning]),
    contentsText(outcome, hasAttachments),
    ...(listed.length === 0 ? [] : [legend]),
    limitsText(doubtful),
  ];
  return [
    ...(complete ? [] : [{ path: "INCOMPLETE.txt", chunks: [warning] }]),
    { path: "index.json", chunks: [`${safeJson(index)}\n`] },
    { path: "README.txt", chunks: [readme.join("\n")] },
  ];
}

function contentsText(
  { conversations, groupChats, items, records }: ExportOutcome,
  hasAttachments: boolean,
): string {
  const groups = `Group chats, which also have other people's messages: ${groupChats.length}.\nTheir files end in -group-chat.\n`;
  const lines = [
    conversations > 0 &&
      `conversations/  ${counted(conversations, "conversation")}, each as text (.txt) and for programs (.json), with
                  feedback, tool calls, subagents, and edited or retried messages`,
    hasAttachments && "files/          the photos and files in these conversations",
    items > 0 && `items.json      ${counted(items, "item")} that the application remembers`,
    records > 0 && `records.json    ${counted(records, "record")} from the application's logs`,
    "index.json      the list of the conversations, with their titles",
  ];
  return `In this copy

${lines.map((line) => (line === false ? "" : `  ${line}\n`)).join("")}
${groupChats.length === 0 ? "There is no group chat.\n" : groups}`;
}

function limitsText(doubtful: number): string {
  const lines = [
    "the application's instructions to the model, its settings, and its costs",
    "the names of those who gave feedback",
    "technical attributes of traces and messages, and further columns of imported answers",
    "erased data, and earlier versions of items",
    "files of which only an address is stored",
    "data that does not name this user, or lies outside the applications that were searched",
    ...(doubtful === 0
      ? []
      : [`${counted(doubtful, "place")} with data that may be this user's or somebody else's`]),
  ];
  return `Not in this copy\n\n${lines.map((line) => `  - ${line}\n`).join("")}`;
}
