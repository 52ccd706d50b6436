import type { ImportOptions } from "../grammar.ts";
import { columnNames, looseName, usualRoleOf } from "./names.ts";

/** Gives the cells of one column their roles. */
export class Speakers {
  readonly #given = new Map<string, string>();

  /** `cells` are the first of the column. */
  constructor(
    column: string,
    { userRole = [], assistantRole = [] }: ImportOptions,
    cells: readonly string[] = [],
  ) {
    const name = looseName(column);
    if (columnNames.isUser.includes(name)) this.#addBooleans("user", "assistant");
    if (columnNames.isAssistant.includes(name)) this.#addBooleans("assistant", "user");
    // Chatwoot calls its customers contacts, and its staff users.
    const sides = new Set(cells.map(looseName));
    if (sides.has("contact") && !sides.has("admin") && !sides.has("agent")) this.#add(["user"], "assistant");
    this.#add(userRole, "user");
    this.#add(assistantRole, "assistant");
  }

  /** `user` is the cell of the user column. Returns undefined for an unknown speaker. */
  roleOf(speaker: string, user?: string): string | undefined {
    const role = this.#given.get(speaker.trim().toLowerCase()) ?? usualRoleOf(speaker);
    return role ?? (speaker === user ? "user" : undefined);
  }

  #addBooleans(ifTrue: string, ifFalse: string): void {
    this.#add(["true", "t", "yes", "y", "1"], ifTrue);
    this.#add(["false", "f", "no", "n", "0"], ifFalse);
  }

  #add(speakers: readonly string[], role: string): void {
    for (const speaker of speakers) this.#given.set(speaker.trim().toLowerCase(), role);
  }
}
