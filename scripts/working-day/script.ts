/**
 * The seeded choices of a chat: its application, its words, and what happens in each turn.
 *
 * @module
 */

import type { SeededRandom } from "../../src/server/demo/random.ts";
import {
  type ApplicationName,
  type Chat,
  type Person,
  type Reply,
  type Turn,
  usesChatStore,
} from "./truth.ts";

/** The patterns of `--retain-traces`: a whole service, and some chats of a service whose chats are stored too. */
export const expiringPatterns = ["otel/kiosk/*", "otel/shop/brief-*"];

export const wordPattern = /\bzq[0-9a-f]{12}\b/;

const mix: [ApplicationName, ...ApplicationName[]] = [
  "graph",
  "chat",
  "shop",
  "helpdesk",
  "kiosk",
  "shop",
  "graph",
];

const vocabulary =
  `the my a order parcel invoice refund address delivery garden kettle lamp blue late broken Monday
  Friday please thanks again where when why can could should arrive change cancel send return pay warranty receipt
  größer café 東京 size colour shop courier door neighbour label weight price discount`.split(/\s+/);

export function newChat(number: number, person: Person, random: SeededRandom): Chat {
  const application = mix[number % mix.length] ?? mix[0];
  const isBrief = application === "shop" && number % 2 === 0;
  return {
    id: `${isBrief ? "brief-" : ""}${random.uuid()}`,
    application,
    person,
    word: `zq${random.hex(12)}`,
    expires: isBrief || application === "kiosk",
    turns: [],
  };
}

/** Most chats are short, and some go on for much of the day. */
export function turnCount(random: SeededRandom): number {
  return random.chance(0.1) ? random.integer(20, 60) : random.integer(1, 10);
}

export function nextTurn(chat: Chat, random: SeededRandom): Turn {
  const last = chat.turns.at(-1);
  const common = { startedMs: Date.now(), replies: repliesOf(chat, random), calls: [] };
  const question = `${sentence(chat, random, 12)}?`;
  if (last === undefined || !usesChatStore(chat) || random.chance(0.75))
    return { ...common, kind: "ask", questionId: random.hex(16), question };
  const { questionId } = last;
  if (random.chance(0.5)) return { ...common, kind: "edit", questionId, question };
  return { ...common, kind: "regenerate", questionId, question: last.question };
}

/** Its first word tells it from every other text. */
export function sentence({ word }: Chat, random: SeededRandom, wordCount: number): string {
  const words = Array.from({ length: wordCount }, () => vocabulary[random.integer(0, vocabulary.length - 1)]);
  return [`m${random.hex(10)}`, word, ...words].join(" ");
}

function repliesOf(chat: Chat, random: SeededRandom): Reply[] {
  if (usesChatStore(chat) && random.chance(0.1)) return ["stopped"];
  const replies: Reply[] = [];
  if (random.chance(0.35)) replies.push("find_order");
  if (chat.application === "graph" && random.chance(0.25)) replies.push("research", "find_order", "text");
  replies.push(random.chance(0.05) ? "invalid" : "text");
  return random.chance(0.08)
    ? replies.toSpliced(random.integer(0, replies.length - 1), 0, "overloaded")
    : replies;
}
