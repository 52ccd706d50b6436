/**
 * A traced chat in which every model call repeats the history. Each turn is a trace, and a request of its own.
 *
 * @module
 */

import { createHash } from "node:crypto";
import { turnSpans } from "../../../../test/conversations/customer-chats.ts";
import { Corpus } from "../search/corpus.ts";
import { protobufRequestOf } from "./protobuf.ts";

export interface GrowingChat {
  readonly turns: number;
  readonly hasPhotos: boolean;
}

const photoBytes = 300_000;
const turnsForPhoto = 5;
/** Of about 280 bytes each. */
const paragraphsOfAnswer = 3;

export function photoBytesOf({ turns }: GrowingChat): number {
  return Math.ceil(turns / turnsForPhoto) * photoBytes;
}

/** Each request has two spans. */
export function* requestsOf({ turns, hasPhotos }: GrowingChat): Generator<Uint8Array<ArrayBuffer>, void> {
  const corpus = new Corpus();
  const texts: string[] = [];
  const history: object[] = [];
  for (let turn = 0; turn < turns; turn += 1) {
    const question = corpus.message().content;
    const answer = Array.from({ length: paragraphsOfAnswer }, () => corpus.message().content).join("\n");
    const photos = hasPhotos && turn % turnsForPhoto === 0 ? [photoOf(turn)] : [];
    texts.push(question, answer);
    history.push({ role: "user", parts: [{ type: "text", content: question }, ...photos] });
    const attributes = { "gen_ai.input.messages": JSON.stringify(history) };
    yield protobufRequestOf(
      turnSpans({ service: "shop", session: "claim", user: "user-1", texts, attributes }),
    );
    history.push({ role: "assistant", parts: [{ type: "text", content: answer }] });
  }
}

function photoOf(turn: number): object {
  const content = createHash("shake128", { outputLength: photoBytes }).update(`${turn}`).digest("base64");
  return { type: "blob", modality: "image", mime_type: "image/jpeg", content };
}
