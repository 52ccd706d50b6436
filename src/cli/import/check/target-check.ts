/**
 * Checks the contexts that a command would add to, and refuses all of them together.
 *
 * @module
 */

import { readFailure } from "../../../client/failure.ts";
import type { LedgerEntry } from "../../../client/entry.ts";
import { erasureKey } from "../../../core/erasure.ts";
import { quote } from "../../../core/errors.ts";
import { sampleEntries } from "../../../readers/conversation.ts";
import type { ImportOptions } from "../grammar.ts";
import { isCallError, type Session } from "../../session.ts";
import { countText } from "../../text.ts";
import { type ImportedEntry, placeKey } from "../entry-maker.ts";
import { storedAs } from "../is-stored.ts";
import { type Claim, Claims, type Input } from "./claims.ts";
import { type Collision, collisionOfInputs, collisionWithStored, mayCollide } from "./collisions.ts";
import { checkNumberedChats } from "./copies.ts";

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
  async checkAll(inputs: Iterable<Input>, asksServer: boolean): Promise<void> {
    const contextIds = this.claims.byContext.keys();
    const collisions = new Map<string, Collision>();
    let hasFailed = false;
    const lane = async (): Promise<void> => {
      for (let next = contextIds.next(); !next.done && !hasFailed; next = contextIds.next()) {
        const collision = await this.#collisionIn(next.value, asksServer).catch((error: unknown) => {
          hasFailed = true;
          throw error;
        });
        if (collision !== undefined) collisions.set(next.value, collision);
      }
    };
    await Promise.all(Array.from({ length: callsMax }, lane));
    if (collisions.size > 0) throw collisionError("nothing was imported", collisions);
    for (const input of asksServer && this.#options.source === undefined ? inputs : [])
      await checkNumberedChats(this.#session, input, this.claims).catch((error: unknown) => {
        if (!isCallError(error) || readFailure(error).code !== "PERMISSION_DENIED") throw error;
      });
  }

  /** For an input that may never end. Call it before each write. Throws {@link CollisionError}. */
  async checkBatch(input: Input, contextId: string, entries: readonly ImportedEntry[]): Promise<void> {
    const hasNews = entries.map((entry) => this.claims.add(input, entry)).includes(true);
    const collision = hasNews ? await this.#collisionIn(contextId, true) : undefined;
    if (collision !== undefined)
      throw collisionError("the import has stopped", new Map([[contextId, collision]]));
  }

  async #collisionIn(contextId: string, asksServer: boolean): Promise<Collision | undefined> {
    const { byContext, forms } = this.claims;
    const claims = byContext.get(contextId) ?? [];
    const target = { contextId, claims, forms, options: this.#options };
    const collision = collisionOfInputs(target);
    const mayOverlap = claims.some(({ hasPlaces, hasLooseIds }) => hasPlaces || hasLooseIds);
    if (collision !== undefined || !asksServer || !(mayOverlap || claims.some(mayCollide))) return collision;
    const { client, signal } = this.#session;
    try {
      const limit = claims.some(mayCollide) ? sampleEntries : 1;
      const head = await Array.fromAsync(client.get(contextId, { limit, signal }));
      if (head[0] === undefined) return undefined;
      if (mayOverlap && this.#options.merge !== true) await this.#markOverlaps(contextId, claims, head[0]);
      return await collisionWithStored(this.#session, target, head);
    } catch (error) {
      if (readFailure(error).code !== "PERMISSION_DENIED") throw error;
      if (claims.some(mayCollide)) this.#unread.add(contextId);
      return undefined;
    }
  }

  async #markOverlaps(contextId: string, claims: readonly Claim[], first: LedgerEntry): Promise<void> {
    const { client, signal } = this.#session;
    for (const claim of claims)
      claim.mayBeCopy =
        claim.hasPlaces &&
        this.#options.source === undefined &&
        !storedAs(contextId, placeKey(claim.input.sourceId, 1))(first);
    const doubtful = claims.filter(({ hasLooseIds, mayBeCopy }) => hasLooseIds || mayBeCopy);
    if (doubtful.length === 0) return;
    const erasures = await Array.fromAsync(client.get(contextId, { key: erasureKey, limit: 1, signal }));
    for (const claim of doubtful) claim.mayRevive = erasures.length > 0;
  }
}

/** Takes the collisions by context. */
export function collisionError(outcome: string, collisions: ReadonlyMap<string, Collision>): CollisionError {
  const named = [...collisions.keys()]
    .toSorted()
    .slice(0, namedMax)
    .map((contextId) => `${quote(contextId)} (${collisions.get(contextId)?.why})`);
  const more = collisions.size > namedMax ? ` and ${collisions.size - namedMax} more` : "";
  const count = countText(collisions.size, "conversation", "conversations");
  const kinds = new Set(collisions.values().map(({ kind }) => kind));
  const remedy = kinds.has("several users")
    ? "Name the columns that tell the chats apart, as in --conversation-field chat_id,user_id, or give each source of chats its own file and --prefix"
    : "Give each source of chats its own --prefix, such as --prefix imported/";
  const merging = kinds.has("certain") ? "" : ". If equal ids do mean one chat, give --merge";
  return new CollisionError(
    `${outcome}, because it would mix different chats in ${count}: ${named.join(", ")}${more}. ${remedy}${merging}`,
  );
}
