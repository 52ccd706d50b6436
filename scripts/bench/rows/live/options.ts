/**
 * The options of the rows `live` and `chats`.
 *
 * @module
 */

export interface CrowdSize {
  readonly chats: number;
  readonly seconds: number;
}

export interface LiveOptions {
  readonly round: CrowdSize;
  readonly endurance: CrowdSize;
  readonly hour: CrowdSize;
  /** Of the rows `chats`. The seconds are those of one answer. */
  readonly answers: CrowdSize;
  /** The history of the chat that is shown. No chat of a crowd has a longer one. */
  readonly turns: number;
  readonly asTenant: boolean;
  readonly onPostgres: boolean;
}

export const liveFlags = {
  "live-chats": { type: "string" },
  "live-seconds": { type: "string" },
  "live-turns": { type: "string" },
  "live-tenant": { type: "boolean" },
  "live-postgres": { type: "boolean" },
} as const;

const numberFlags = ["live-chats", "live-seconds", "live-turns"] as const;

type Flags = Partial<
  Record<(typeof numberFlags)[number], string> & Record<"live-tenant" | "live-postgres", boolean>
>;

/** Returns a refusal as text. */
export function liveOptionsOf(flags: Flags): LiveOptions | string {
  const wrong = numberFlags.find((name) => !/^[1-9]\d*$/.test(flags[name] ?? "1"));
  if (wrong !== undefined) return `--${wrong} is "${flags[wrong]}": give a whole number of at least 1`;
  const sizeOf = (usual: CrowdSize): CrowdSize => ({
    chats: Number(flags["live-chats"] ?? usual.chats),
    seconds: Number(flags["live-seconds"] ?? usual.seconds),
  });
  return {
    round: sizeOf({ chats: 100, seconds: 20 }),
    endurance: sizeOf({ chats: 300, seconds: 600 }),
    hour: sizeOf({ chats: 100, seconds: 3600 }),
    answers: sizeOf({ chats: 12, seconds: 10 }),
    turns: Number(flags["live-turns"] ?? 200),
    asTenant: flags["live-tenant"] === true,
    onPostgres: flags["live-postgres"] === true,
  };
}
