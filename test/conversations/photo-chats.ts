/**
 * Traced chats with common instructions, and with photos that several people may send.
 *
 * @module
 */

import type { LedgerClient } from "../../src/client/index.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { photoNamed, textNamed } from "../store/repeating-rows.ts";
import { traceContextOf, turnSpans } from "./customer-chats.ts";

const instructions = textNamed("instructions", 6000);

export class PhotoChat {
  /** The calls of the model so far. */
  readonly calls: JsonObject[] = [];
  readonly #texts: string[] = [];

  constructor(
    readonly user: string,
    readonly service = "shop",
  ) {}

  /** Returns the spans of a turn whose question has the photo of this name. */
  next(photo: string): JsonObject[] {
    const { user, service } = this;
    this.#texts.push(`Is this covered? ${photoNamed(photo, 90_000)}`, `Yes, ${user}.`);
    const spans = turnSpans({ service, session: `claim-of-${user}`, user, texts: this.#texts, instructions });
    this.calls.push(spans[0]);
    return spans;
  }

  /** Returns for each call whether the ledger has it as it was sent. */
  areStored(client: LedgerClient): Promise<boolean[]> {
    return Array.fromAsync(this.calls, async (call) => {
      const entries = await Array.fromAsync(client.get(traceContextOf(call), { key: "span" }));
      return entries.some((entry) =>
        Bun.deepEquals((JSON.parse(entry.text()) as JsonObject)["attributes"], call["attributes"]),
      );
    });
  }
}
