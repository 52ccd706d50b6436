/**
 * Checks the conversations that a command would add to, and refuses all of them together.
 *
 * @module
 */

import { readFailure } from "../../../client/failure.ts";
import { quote } from "../../../core/errors.ts";
import type { ImportOptions } from "../grammar.ts";
import type { Session } from "../../session.ts";
import { countText } from "../../text.ts";
import type { ImportedEntry } from "../entry-maker.ts";
import { Claims, type Input } from "./claims.ts";
import { collisionOfInputs, collisionWithStored } from "./collisions.ts";

export class CollisionError extends Error {
  override readonly name = "CollisionError";
}

const [callsMax, namedMax] = [32, 5];

export class TargetCheck {
  readonly claims = new Claims();
  readonly #session: Session;
  readonly #options: ImportOptions;
  /** The contexts that the token may not read. */
  readonly #unread = new Set<string>();

  constructor(session: Session, options: ImportOptions) {
    this.#session = session;
    this.#options = options;
  }

  /** Undefined if all could be checked. */
  get uncheckedText(): string | undefined {
    const [first] = this.#unread;
    if (first === undefined) return undefined;
    const count = countText(this.#unread.size, "conversation", "conversations");
    return `not checked for the chats of other users: ${count} that the token may not read, such as ${quote(first)}`;
  }

  /** Checks all claims. Without `asksServer` it only compares the inputs. Throws {@link CollisionError}. */
  async checkAll(asksServer: boolean): Promise<void> {
    const contextIds = this.claims.byContext.keys();
    const collisions = new Map<string, string>();
    let hasFailed = false;
    const lane = async (): Promise<void> => {
      for (let next = contextIds.next(); !next.done && !hasFailed; next = contextIds.next()) {
        const why = await this.#collisionIn(next.value, asksServer).catch((error: unknown) => {
          hasFailed = true;
          throw error;
        });
        if (why !== undefined) collisions.set(next.value, why);
      }
    };
    await Promise.all(Array.from({ length: callsMax }, lane));
    if (collisions.size > 0) throw collisionError("nothing was imported", collisions);
  }

  /** For an input that may never end. Call it before each write. Throws {@link CollisionError}. */
  async checkBatch(input: Input, contextId: string, entries: readonly ImportedEntry[]): Promise<void> {
    const hasNews = entries.map((entry) => this.claims.add(input, entry)).includes(true);
    const why = hasNews ? await this.#collisionIn(contextId, true) : undefined;
    if (why !== undefined) throw collisionError("the import has stopped", new Map([[contextId, why]]));
  }

  async #collisionIn(contextId: string, asksServer: boolean): Promise<string | undefined> {
    const { byContext, forms } = this.claims;
    const target = { contextId, claims: byContext.get(contextId) ?? [], forms, options: this.#options };
    const why = collisionOfInputs(target);
    if (why !== undefined || !asksServer) return why;
    try {
      return await collisionWithStored(this.#session, target);
    } catch (error) {
      if (readFailure(error).code !== "PERMISSION_DENIED") throw error;
      this.#unread.add(contextId);
      return undefined;
    }
  }
}

function collisionError(outcome: string, collisions: ReadonlyMap<string, string>): CollisionError {
  const named = [...collisions.keys()]
    .toSorted()
    .slice(0, namedMax)
    .map((contextId) => `${quote(contextId)} (${collisions.get(contextId)})`);
  const more = collisions.size > namedMax ? ` and ${collisions.size - namedMax} more` : "";
  const count = countText(collisions.size, "conversation", "conversations");
  return new CollisionError(
    `${outcome}, because it would mix different chats in ${count}: ${named.join(", ")}${more}. ` +
      "Give each source of chats its own --prefix, such as --prefix imported/",
  );
}
