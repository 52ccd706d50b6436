/**
 * Processes tell each other what they have changed, by NOTIFY. It is sent after a commit, because within one it would make all
 * commits of the database wait for each other. Hints may be lost, so whoever waits polls too.
 *
 * @module
 */

import { encodeUtf8 } from "../../../core/utf8.ts";
import { array, type Connection, type Query } from "./connection.ts";

/** PostgreSQL takes less than 8,000. */
const payloadBytesMax = 7900;
const unsentMax = 65_536;
/** None is base64, which ids of contexts are sent in, whatever the encoding of the database. */
const [groupsWord, echoWord, erasedWord] = ["#", "!", "~"];
/** So many echoes in a row that do not come back show that hints do not either, as behind a pooler of transactions. */
const echoesLostMax = 2;

export interface HintsParts {
  readonly processId: string;
  readonly query: Query;
  readonly contextChanged: (contextId: string) => void;
  readonly groupsChanged: () => void;
  readonly erased: () => void;
}

export class Hints {
  readonly #parts: HintsParts;
  readonly #unsent = new Set<string>();
  #channel = "";
  #isSending = false;
  #echoesOwed = 0;
  #hasHeard = false;

  constructor(parts: HintsParts) {
    this.#parts = parts;
  }

  /** Whether hints reach this process; undefined until that is known. */
  get arrive(): boolean | undefined {
    if (this.#echoesOwed > echoesLostMax) return false;
    return this.#hasHeard ? true : undefined;
  }

  listen(connection: Connection, channel: string): void {
    this.#channel = channel;
    const began = (): void => {
      this.#hasHeard = false;
      this.echo();
    };
    this.#hasHeard = false;
    this.#echoesOwed = 0;
    // Without LISTEN no echo comes.
    connection.listen(channel, (payload) => this.#heard(payload), began).catch(() => {});
  }

  /** Sends this process a hint, to see if it arrives. */
  echo(): void {
    this.#echoesOwed += 1;
    this.#send(echoWord);
  }

  contextChanged(contextId: string): void {
    this.#send(encodeUtf8(contextId).toBase64());
  }

  groupsChanged(): void {
    this.#send(groupsWord);
  }

  erased(): void {
    this.#send(erasedWord);
  }

  #heard(payload: string): void {
    const { processId, contextChanged, groupsChanged, erased } = this.#parts;
    const [sender, ...words] = payload.split(".");
    if (sender === processId) {
      this.#echoesOwed = 0;
      this.#hasHeard = true;
      return;
    }
    for (const word of words) {
      if (word === groupsWord) groupsChanged();
      else if (word === erasedWord) erased();
      else if (word !== echoWord) contextChanged(Buffer.from(word, "base64").toString());
    }
  }

  #send(word: string): void {
    if (this.#unsent.size < unsentMax) this.#unsent.add(word);
    if (this.#isSending) return;
    this.#isSending = true;
    this.#flush().catch(reportError);
  }

  async #flush(): Promise<void> {
    const { processId, query } = this.#parts;
    // All of one commit goes together.
    await Promise.resolve();
    while (this.#unsent.size > 0) {
      const payloads: string[] = [];
      let payload = processId;
      for (const word of this.#unsent) {
        if (payload.length + word.length >= payloadBytesMax) {
          payloads.push(payload);
          payload = processId;
        }
        payload += `.${word}`;
      }
      this.#unsent.clear();
      await query(notifySql, this.#channel, array([...payloads, payload])).catch(() => {});
    }
    this.#isSending = false;
  }
}

const notifySql =
  "SELECT count(pg_notify($1, payload)), set_config('synchronous_commit', 'off', true) FROM unnest($2::text[]) payload";
