/**
 * The options of a chat store, checked and with their defaults.
 *
 * @module
 */

import { callback, checkOptions, flag, type OptionRules } from "../../../client/options.ts";
import { unlessThrown } from "../../../core/unless-thrown.ts";
import { adapterRules, type AdapterOptions } from "../../connect.ts";
import { givenLabels, labelsMetadata, type LabelsOption } from "../../labels.ts";
import { givenUser, userMetadata } from "../../user.ts";
import { checkWhole } from "../check-whole.ts";
import { type Metadata, randomName } from "./layout.ts";

export type ChatStoreOptions = AdapterOptions & {
  /** The signed-in user. It is part of the ids of contexts, which are never erased, so give an opaque id. */
  readonly userId: string | number | bigint;
  /** Keeps a serverless function alive until an answer is stored, such as `after` of Next.js. */
  readonly waitUntil?: ((stored: Promise<unknown>) => void) | null | undefined;
  /** Of all turns, such as `{ environment: "staging", release: "1.5" }`. */
  readonly labels?: LabelsOption;
  /** Told when an answer cannot be made or stored: `console.error` unless given. */
  readonly onError?: (error: unknown) => void;
  /** Makes the id of an answer whose stream names none. */
  readonly generateId?: () => string;
  /** The time between the first batches of an answer, which grows to four times as much: 250 unless given. */
  readonly flushMs?: number;
  /** After this long without a sign of life a producer counts as dead: 15,000 unless given. */
  readonly silenceMs?: number;
  /** At most this many requests to the ledger for one `respond`. The batches of a long answer then move further apart. */
  readonly maxRequests?: number;
  /** The largest message of a page, as JSON: 16 MiB unless given. */
  readonly maxMessageBytes?: number;
  /** False leaves the application's OpenTelemetry traces without the span that names the chat and its user. */
  readonly nameTraces?: boolean;
};

export interface Settings {
  readonly prefix: string;
  readonly userId: string;
  /** Of messages and starts. */
  readonly metadata: Metadata;
  readonly waitUntil: (stored: Promise<unknown>) => void;
  readonly onError: (error: unknown) => void;
  readonly generateId: () => string;
  readonly flushMs: number;
  readonly silenceMs: number;
  readonly maxRequests: number;
  readonly maxMessageBytes: number;
  readonly nameTraces: boolean;
}

const rules: OptionRules<ChatStoreOptions> = {
  ...adapterRules,
  userId: true,
  waitUntil: true,
  labels: true,
  onError: callback,
  generateId: callback,
  flushMs: true,
  silenceMs: true,
  maxRequests: true,
  maxMessageBytes: true,
  nameTraces: flag,
};

export function settingsOf(options: ChatStoreOptions): Settings {
  checkOptions("createChatStore", options, rules);
  const {
    prefix = "chats/",
    flushMs = 250,
    silenceMs = 15_000,
    maxRequests = Infinity,
    maxMessageBytes = 16 * 1024 * 1024,
  } = options;
  // oxlint-disable-next-line no-console -- answers are stored in the background, where no caller can catch
  const { waitUntil, onError = console.error, generateId = randomName } = options;
  const userId = givenUser(options.userId);
  if (userId === undefined)
    throw new TypeError("userId is missing: give the opaque id of the signed-in user");
  checkWhole("flushMs", flushMs, 1, 900_000);
  checkWhole("silenceMs", silenceMs, 100, 3_600_000);
  if (maxRequests !== Infinity) checkWhole("maxRequests", maxRequests, 20, Number.MAX_SAFE_INTEGER);
  checkWhole("maxMessageBytes", maxMessageBytes, 1, 256 * 1024 * 1024);
  return {
    prefix,
    userId,
    metadata: { ...userMetadata(userId), ...labelsMetadata(givenLabels(options.labels)) },
    waitUntil: (stored) => waitUntil?.(stored),
    // No caller could catch its error, which would leave the answer running and end the process.
    onError: (error) => unlessThrown(() => onError(error)),
    generateId,
    flushMs,
    silenceMs,
    maxRequests,
    maxMessageBytes,
    nameTraces: options.nameTraces !== false,
  };
}
