/**
 * The entries of `adapters/langgraph/`. Writes, values and checkpoints all have copies of the channels' values.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";
import { isJsonObject, objectAt } from "../payload.ts";
import { type Content, type FrameworkEntry, metadataValue } from "./format.ts";

const valueKey = /^value:[^:]*:([^:]+):[\da-z]{8,13}$/;
const markKey = /^id:[^:]*:[\da-f-]{36}$/;

export function langGraphEntry(entry: Entry, json: unknown): FrameworkEntry | undefined {
  const channels = channelsOf(entry, json);
  return channels && { framework: "langgraph", contents: channels.flatMap(contentOf) };
}

function channelsOf(entry: Entry, json: unknown): [channel: string, value: unknown][] | undefined {
  const { key } = entry;
  if (key.startsWith("checkpoint:")) {
    const values = isJsonObject(json) ? objectAt(json, "checkpoint")["channel_values"] : undefined;
    return isJsonObject(values) ? Object.entries(values) : undefined;
  }
  if (markKey.test(key)) return isJsonObject(json) && Object.keys(json).length === 0 ? [] : undefined;
  const isWrite = key.startsWith("write:") && metadataValue(entry, "call") !== undefined;
  const channel = isWrite ? metadataValue(entry, "channel") : valueKey.exec(key)?.[1];
  return channel === undefined ? undefined : [[channel, json]];
}

function contentOf([channel, value]: readonly [string, unknown]): Content[] {
  if (channel.startsWith("branch:")) return [];
  return [{ value, label: channel.startsWith("__") ? "" : channel, messageId: "" }];
}
