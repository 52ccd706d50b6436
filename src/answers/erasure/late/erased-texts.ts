/**
 * An application may still have an erased message in memory, and send it in the history of later calls. Such a span is also the
 * record of a new turn, so it is stored, with a placeholder for that text.
 *
 * @module
 */

import { replaceStrings } from "../../../core/secrets/json-strings.ts";
import type { Destination, Item } from "../../../core/telemetry-destination.ts";
import { jsonIfValid } from "../../../core/unless-thrown.ts";
import { decodeUtf8, encodeUtf8 } from "../../../core/utf8.ts";
import { chatNameOf } from "../../../readers/twins/chat-name.ts";
import { areApart, prefixWordsOf } from "../../../readers/twins/prefixes.ts";
import { nextTurn } from "../../../system/tasks/next-turn.ts";
import { areOtherUsers } from "../links/namesakes.ts";
import { digestOf } from "../model/chat-link.ts";
import { nameIn } from "../model/names.ts";
import { type ErasureMarker, mayErase } from "./marker.ts";
import { anyMessage, type RecentMarkers } from "./recent-markers.ts";

/** What a record does not name is empty. */
type Place = readonly [service: string, conversation: string, user: string];
type Replace = (text: string) => string | undefined;

const placeholder = "[erased]";
/** A history that is folded into one prompt has such a line for each message. */
const labelledLine = /^([^:\n]{1,40}: )?(.+)$/gm;

export function textKeyOf(text: string): string {
  return digestOf(`text\n${text.trim()}`);
}

/** Returns the records without the texts of erased messages. */
export async function withoutErasedTexts(
  markers: RecentMarkers,
  { contextId, traceId, items }: Destination,
): Promise<readonly Item[]> {
  const erasures = markers.erasuresOf(anyMessage).filter((erasure) => mayErase(erasure, contextId));
  if (erasures.length === 0) return items;
  const ofTrace = (field: "conversation" | "user"): string | undefined => {
    const [only, other] = new Set(traceId === "" ? [] : items.flatMap(({ place }) => place?.[field] ?? []));
    return other === undefined ? only : undefined;
  };
  const [conversation, user] = [ofTrace("conversation"), ofTrace("user")];
  const placeOf = ({ place }: Item): string =>
    JSON.stringify([
      place?.service ?? "",
      place?.conversation ?? conversation ?? "",
      place?.user ?? user ?? "",
    ]);
  const changed = new Map<Item, Item>();
  for (const [json, group] of Map.groupBy(items, placeOf)) {
    const place = JSON.parse(json) as Place;
    const [, id, userId] = place;
    const messages = erasures.flatMap((each) => (mayRepeat(place, each) ? (each.message ?? []) : []));
    const found = new Set<string>();
    for (const { payload } of messages.length === 0 ? [] : group) {
      await nextTurn();
      withTexts(decodeUtf8(payload), (text): undefined => {
        found.add(textKeyOf(text));
      });
    }
    // Where no record names the chat, a neighbouring message must show that this is its history.
    const repeated = messages.filter(
      ({ texts, beside }) =>
        id !== "" ||
        (beside.some((key) => found.has(key)) &&
          texts.some((key) => found.has(key) && !beside.includes(key))),
    );
    const erased = found.intersection(new Set(repeated.flatMap(({ texts }) => texts)));
    // A user may have typed an id, by which a later erasure must still find the record.
    for (const name of [nameIn(id), userId]) erased.delete(textKeyOf(name));
    const replace: Replace = (text) => (erased.has(textKeyOf(text)) ? placeholder : undefined);
    for (const item of erased.size === 0 ? [] : group)
      changed.set(item, { ...item, payload: encodeUtf8(withTexts(decodeUtf8(item.payload), replace)) });
  }
  return items.map((item) => changed.get(item) ?? item);
}

function mayRepeat([service, id, user]: Place, { message, folders }: ErasureMarker): boolean {
  if (message === undefined || (user !== "" && areOtherUsers(message.users, [digestOf(user)]))) return false;
  if (id !== "" && chatNameOf(id) !== chatNameOf(message.chat.id)) return false;
  if (folders.includes(`${service}/`)) return true;
  // A chat without traces has no services yet.
  if (id === "" && folders.length > 0) return false;
  return !areApart(prefixWordsOf(message.chat), prefixWordsOf({ id: `${service}/`, source: "otel" }));
}

/** Replaces the strings and lines for which `replace` returns another, also in JSON within strings. */
function withTexts(text: string, replace: Replace): string {
  const whole = replace(text);
  if (whole !== undefined) return whole;
  const inToken = (token: string): string => {
    const value = jsonIfValid(token);
    const next = typeof value === "string" ? withTexts(value, replace) : value;
    return next === value ? token : JSON.stringify(next);
  };
  if (/^\s*["[{]/.test(text)) return replaceStrings(text, (tokens) => tokens.map(inToken));
  if (!/\n|: /.test(text)) return text;
  return text.replaceAll(labelledLine, (line, label: string = "", rest: string) => {
    return replace(line) ?? label + (replace(rest) ?? rest);
  });
}
