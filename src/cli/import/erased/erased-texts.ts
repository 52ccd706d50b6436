/**
 * Recognises erased texts in other lines, also if they are cut or wrapped. They are read from the agent's files, and kept only in
 * memory.
 *
 * @module
 */

import { withoutSecrets } from "../secrets.ts";

/** A shorter text counts only as a whole value, since other sentences may contain it by chance. */
const quotedLengthMin = 12;
const comparedLengthMax = 48;
const contentName =
  /^(?:text|content|message|prompt|lastPrompt|firstUserMessage|last_agent_message|arguments|output|data|image_url)$/;

/** Tells what somebody wrote from ids, types and times. `name` is that of the member. */
export function isContent(text: string, name: string): boolean {
  return text !== "" && name !== "cwd" && (contentName.test(name) || /[\s\P{ASCII}]/u.test(text));
}

export class ErasedTexts {
  /** The beginnings of the texts, by their first characters. */
  readonly #beginnings = new Map<string, Set<string>>();

  /** Adds all contents of a JSON value. */
  add(value: unknown, name = ""): void {
    if (Array.isArray(value)) for (const item of value) this.add(item, name);
    else if (typeof value === "object" && value !== null)
      for (const [member, inner] of Object.entries(value)) this.add(inner, member);
    else if (typeof value === "string" && isContent(value, name)) {
      // Bookkeeping lines have a prompt without the elements that the agent has put around it.
      const bare = /<(?:command-args|bash-input)>([^<]+)/.exec(value)?.[1];
      const redacted = JSON.parse(withoutSecrets(JSON.stringify(value))) as string;
      for (const text of new Set([value, redacted, bare ?? value])) this.#addText(text);
    }
  }

  isQuotedIn(value: string): boolean {
    const text = normalized(value).replace(/ ?(?:…|\.\.\.)$/, "");
    if (text.length < quotedLengthMin)
      return this.#beginnings.has(text) || this.#beginnings.has(normalized(value));
    for (let at = 0; at + quotedLengthMin <= text.length; at += 1)
      for (const beginning of this.#beginnings.get(text.slice(at, at + quotedLengthMin)) ?? [])
        if (text.startsWith(beginning, at) || beginning.startsWith(text)) return true;
    return false;
  }

  #addText(text: string): void {
    const beginning = normalized(text).slice(0, comparedLengthMax);
    if (beginning !== "")
      this.#beginnings.getOrInsert(beginning.slice(0, quotedLengthMin), new Set()).add(beginning);
  }
}

function normalized(text: string): string {
  return text.replaceAll(/\s+/g, " ").trim();
}
