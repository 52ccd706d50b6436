/**
 * The rules for the speaker of a message that hold in every format. Providers take all input in the role `user`, but in a
 * conversation only a person has it.
 *
 * @module
 */

import type { Message } from "../message.ts";

const renamed = new WeakMap<Message, Message>();

/** Gives the same object for the same message, so that the console does not draw it again. */
export function withTrueSpeaker<Said extends Message>(message: Said): Said {
  const role = speakerOf(message);
  if (role === message.role) return message;
  const copy = (renamed.get(message) as Said | undefined) ?? { ...message, role };
  renamed.set(message, copy);
  return copy;
}

function speakerOf({ role, agent, isSideCall, parts }: Message): string {
  if (role !== "user") return role;
  if (parts[0]?.kind === "result" && !parts.some(({ kind }) => kind === "text")) return "tool";
  if (isSideCall === true) return "prompt";
  return agent === undefined ? role : "task";
}
