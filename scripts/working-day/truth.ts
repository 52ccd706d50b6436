/**
 * What really happened: the people's turns, and the calls that the model has logged for each.
 *
 * @module
 */

export type ApplicationName = "graph" | "chat" | "shop" | "helpdesk" | "kiosk";

export interface Person {
  readonly id: string;
  isForgotten: boolean;
}

export interface Chat {
  readonly id: string;
  readonly application: ApplicationName;
  readonly person: Person;
  /** Every text of this chat has this word, and no other chat's has. */
  readonly word: string;
  /** A rule of retention covers its traces. */
  readonly expires: boolean;
  readonly turns: Turn[];
}

export interface Turn {
  /** An edit replaces the last question, and a regeneration the last answer. */
  readonly kind: "ask" | "edit" | "regenerate";
  readonly questionId: string;
  readonly question: string;
  readonly startedMs: number;
  /** The model's script for this turn. */
  readonly replies: readonly Reply[];
  readonly calls: ModelCall[];
  /** How long the request to stop the answer took. */
  stopMs?: number;
}

/** The model fails with `overloaded`, which the SDKs retry, or with `invalid`. It holds `stopped` open after its first words. */
export type Reply = "text" | "find_order" | "research" | "overloaded" | "invalid" | "stopped";

export interface Tokens {
  /** With the cached ones. */
  readonly input: number;
  readonly cached: number;
  readonly output: number;
}

export interface ModelCall {
  readonly model: string;
  readonly reply: Reply;
  /** The first word of each question and answer in the request. */
  readonly history: readonly string[];
  /** The request's last message: a question, a task or the result of a tool. */
  readonly lastInput: string;
  /** The answer's text, or the arguments of its call of a tool. */
  readonly output: string;
  /** Only a call that finishes reports tokens. */
  readonly tokens?: Tokens;
}

/** US dollars for a million tokens. */
export const prices: Readonly<Record<string, Tokens>> = {
  "day-large": { input: 2, cached: 0.5, output: 8 },
  "day-small": { input: 0.25, cached: 0.125, output: 1 },
};

export const subagentModel = "day-small";

export function isStored({ application }: Chat): boolean {
  return application !== "helpdesk" && application !== "kiosk";
}

export function isTraced({ application }: Chat): boolean {
  return application !== "graph" && application !== "chat";
}

export function usesChatStore({ application }: Pick<Chat, "application">): boolean {
  return application === "chat" || application === "shop";
}

/** Tells whether nothing of the chat may be left once the day's traces have expired. */
export function isGone(chat: Chat): boolean {
  return chat.person.isForgotten || (chat.expires && !isStored(chat));
}

export function conversationIdOf(chat: Chat): string {
  if (usesChatStore(chat)) return `chats/${chat.person.id}/${chat.id}`;
  return chat.application === "graph" ? `langgraph/${chat.id}` : tracedIdOf(chat);
}

export function tracedIdOf({ application, id }: Chat): string {
  return `otel/${application}/${id}`;
}

export function firstWord(text: string): string {
  return text.split(" ", 1)[0] ?? "";
}
