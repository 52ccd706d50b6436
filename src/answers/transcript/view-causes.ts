import type { MessagePlace } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import type { PlacedMessage } from "../../readers/conversation.ts";
import { messageIndexer } from "../../readers/feedback/targets.ts";
import { turnsOf } from "../../readers/turns.ts";
import { ConversationLinks } from "../causes/links.ts";
import type { View } from "./read-view.ts";

type Place = Pick<MessagePlace, "contextId" | "sequence" | "index">;

/** Returns the messages of a view that led to one of them. Unlike WalkCauses, it tells the messages of one entry apart. */
export function causesIn({ chat, messages }: View, asked: Place): Place[] {
  const indexOf = messageIndexer();
  const turns = turnsOf(messages).map((turn) => {
    const { contextId, sequence } = turn.message as PlacedMessage;
    return { ...turn, place: { contextId, sequence, index: indexOf({ contextId, sequence }) } };
  });
  const start = turns.findLast(
    ({ place: { contextId, sequence, index } }) =>
      contextId === asked.contextId && sequence === asked.sequence && index === (asked.index ?? index),
  );
  const links = new ConversationLinks({
    members: chat?.members ?? [],
    messages,
    ...(chat?.spans && { spans: chat.spans }),
  });
  const own = new Set(start?.parts);
  const starts = links.messages.filter(({ parts }) => parts.some((part) => own.has(part)));
  const reached = new Set(starts.flatMap(({ causes }) => causes));
  for (const node of reached) for (const cause of node.causes) reached.add(cause);
  const causing = new Set(
    links.messages
      .filter((node) => [node, ...node.wordings].some((wording) => reached.has(wording)))
      .flatMap(({ parts }) => parts),
  );
  return turns
    .filter(
      ({ parts, answers }) =>
        parts.some((part) => causing.has(part)) || answers.values().some(({ result }) => causing.has(result)),
    )
    .map(({ place }) => place);
}
