/**
 * Tells whose chat a context belongs to, so that other people's chats are not named as leftovers.
 *
 * @module
 */

import { chatNameOf } from "../../../indexes/catalog/relatives.ts";
import type { Row } from "../../../readers/rows/row.ts";
import { tracePrefixOf } from "../../../core/trace-contexts.ts";
import { spansOfConversation } from "../../../readers/formats/otel/messages.ts";
import type { Trace } from "../../../readers/formats/otel/trace.ts";
import { membersOfKnown, sampleOf } from "../../../readers/members.ts";
import { usersIn } from "../model/conversation-users.ts";
import type { ErasurePort } from "../model/port.ts";
import { ownerOf, unlessFailed } from "../model/reads.ts";

type Conversation = Pick<Row, "id" | "source" | "users">;

/** No method may be called during a scan. */
export class ChatUsers {
  readonly #port: ErasurePort;
  /** By the name of a chat, and then by each member. */
  readonly #rows = new Map<string, Promise<Map<string, Row>>>();

  constructor(port: ErasurePort) {
    this.#port = port;
  }

  /** Returns the users of all conversations. Returns none if the context is in no conversation, or cannot be read. */
  async of(contextId: string): Promise<readonly string[]> {
    return (await this.conversationsOf(contextId)).flatMap(({ users }) => users);
  }

  /** True for a conversation that is only traced, and whose users come only from requests to models, such as `llm.user`. */
  async hasOnlyRequestUsers(id: string): Promise<boolean> {
    if ((await this.conversationsOf(id)).some(({ source }) => source !== "otel")) return false;
    const traces: Trace[] = [];
    const read = this.#port.read((outlines) =>
      membersOfKnown(outlines, { id, source: "otel" }, {}, (trace) => traces.push(trace)),
    );
    const spans = (await unlessFailed(this.#port, read)) ? spansOfConversation(id, traces) : [];
    return spans.length > 0 && spans.every((span) => span.hasOnlyRequestUsers);
  }

  /** Returns the conversations of the context's chat, as far as the caller may read them. */
  async conversationsOf(contextId: string): Promise<Conversation[]> {
    return (await unlessFailed(this.#port, this.#read(contextId))) ?? [];
  }

  async #read(contextId: string): Promise<Conversation[]> {
    const isNamed = tracePrefixOf(contextId) === undefined;
    let row = isNamed ? (await this.rowsNamed(contextId)).get(contextId) : undefined;
    if (row === undefined) {
      const owner = await ownerOf(this.#port, contextId);
      if (owner === undefined) return [];
      row = (await this.rowsNamed(owner.id)).get(owner.id);
      if (row === undefined) return [{ ...owner, users: await usersIn(this.#port, owner) }];
    }
    const rows = await this.rowsNamed(row.id);
    return [row, ...row.twins.flatMap((id) => rows.get(id) ?? [])];
  }

  /** Returns the conversations with the name of `id` by their members. A conversation without namesakes may be lacking. */
  rowsNamed(id: string): Promise<Map<string, Row>> {
    return this.#rows.getOrInsertComputed(chatNameOf(id), async () => {
      const rows = await this.#port.links.namesakesOf(id);
      return new Map(rows.flatMap((row) => row.members.map((member) => [member, row])));
    });
  }
}

/** False if all entries are erased, and for Pydantic AI's index of a scope, which has only ids. It must not be called during a scan. */
export async function mayHaveContents(port: ErasurePort, contextId: string): Promise<boolean> {
  const read = port.read((outlines) => sampleOf(outlines, contextId, true));
  const isScope = /(?:^|\/)scopes\/[^/]+$/.test(contextId);
  const sample = await unlessFailed(port, read);
  return (
    sample?.some(
      ({ payload, metadata }) => !(isScope && payload.length === 0 && "conversation" in metadata),
    ) ?? true
  );
}
