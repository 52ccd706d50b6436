/**
 * The entries of the LangGraph savers of both languages. Writes, values and checkpoints all have copies of the channels' values.
 *
 * @module
 */

import { stepRecordKey } from "../../../adapters/langgraph/layout.ts";
import { parseSharedValue, sharedType } from "../../../adapters/langgraph/shared-value.ts";
import type { Entry } from "../../../core/entry.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { isJsonObject, type JsonObject, objectAt } from "../../../core/json-values.ts";
import { type Content, type FrameworkEntry, metadataValue } from "../words.ts";
import { unpacked } from "./msgpack.ts";

const valueKey = /^value:[^:]*:([^:]+):[\da-z]{8,13}$/;
const typedKey = /^(?:checkpoint|write|value):/;
const markKey = /^id:[^:]*:[\da-f-]{36}$/;

export function langGraphEntry(entry: Entry, json: unknown): FrameworkEntry | undefined {
  const channels = channelsOf(entry, typedKey.test(entry.key) ? ownValueOf(entry, json) : json);
  if (channels === undefined) return undefined;
  return {
    contents: channels.flatMap(contentOf),
    header: [],
    isState: true,
    unwrap: recordValue,
    ...(!entry.key.startsWith("write:") && { copies: "all" }),
  };
}

/** Returns the value that a record of the serializers stands for, or null if it has no words; undefined for any other object. */
export function recordValue(record: JsonObject): unknown {
  const { lc, type, id } = record;
  if (lc === 2 && type === "delta_snapshot") return record["value"] ?? null;
  if (lc === 2 && type === "undefined") return null;
  if (lc === undefined || type !== "constructor" || !Array.isArray(id)) return undefined;
  if (id[0] === "Set") return record["args"] ?? null;
  const { base64 } = objectAt(record, "kwargs");
  if (id[0] !== "converge_ledger" || id[1] !== "msgpack" || typeof base64 !== "string") return undefined;
  return unlessThrown(() => unpacked(Uint8Array.fromBase64(base64))) ?? null;
}

/** The pieces of a shared value have their words themselves. A malformed one is searched whole. */
function ownValueOf(entry: Entry, json: unknown): unknown {
  const type = metadataValue(entry, "type");
  if (type === "msgpack") return unpacked(entry.payload);
  return type === sharedType ? (unlessThrown(() => parseSharedValue(json))?.value ?? json) : json;
}

function channelsOf(entry: Entry, json: unknown): [channel: string, value: unknown][] | undefined {
  const { key } = entry;
  if (key.startsWith("checkpoint:")) {
    const values = isJsonObject(json) ? objectAt(json, "checkpoint")["channel_values"] : undefined;
    return isJsonObject(values) ? Object.entries(values) : undefined;
  }
  if (key === stepRecordKey) return [];
  if (markKey.test(key)) return isJsonObject(json) && Object.keys(json).length === 0 ? [] : undefined;
  const isWrite = key.startsWith("write:") && metadataValue(entry, "call") !== undefined;
  const channel = isWrite ? metadataValue(entry, "channel") : valueKey.exec(key)?.[1];
  return channel === undefined ? undefined : [[channel, json]];
}

function contentOf([channel, value]: readonly [string, unknown]): Content[] {
  if (channel.startsWith("branch:")) return [];
  return [{ value, label: channel.startsWith("__") ? "" : channel, messageId: "" }];
}
