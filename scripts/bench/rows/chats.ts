/**
 * The chat store under `streamText`.
 *
 * @module
 */

import type { Row } from "../run/bench.ts";
import { answerLines } from "./chats/answer.ts";
import { longChatLines } from "./chats/long-chat.ts";

const common = { group: "chats", needs: [], onRequest: true };

export const chatRows: readonly Row[] = [
  { ...common, name: "chats-answer", run: answerLines },
  { ...common, name: "chats-long", run: longChatLines },
];
