/**
 * Reads only the users and services that the records of a trace name.
 *
 * @module
 */

import type { FormatReader, History, Outcome, StoredValue } from "../format-reader.ts";
import { parseJson } from "../values.ts";
import { conversationNameOf, type OwnDialect } from "./own-dialect.ts";
import { copyOfData, sizeOfData } from "./plain-data.ts";
import { requestUserOf, userOf } from "./span.ts";
import { recordIn } from "./telemetry-record.ts";

export class TraceNames implements FormatReader {
  keptBytes = 0;
  readonly users = new Set<string>();
  /** Of the records that name a conversation. */
  readonly serviceNames = new Set<unknown>();
  readonly #dialect: OwnDialect;

  constructor(dialect: OwnDialect) {
    this.#dialect = dialect;
  }

  add({ key, payload, timeNs }: StoredValue): Outcome {
    if (key !== "span" && key !== "log") return "foreign";
    const record = recordIn(parseJson(payload));
    if (record === undefined) return "unreadable";
    const stored = this.#dialect(record, timeNs);
    const user = (key === "span" ? requestUserOf(stored) : undefined) ?? userOf(stored);
    if (user !== undefined) this.#keep(this.users, user);
    if (conversationNameOf(stored) !== undefined)
      this.#keep(this.serviceNames, stored.resourceAttributes["service.name"]);
    return "read";
  }

  history(): History {
    return { messages: [] };
  }

  #keep<Name>(names: Set<Name>, name: Name): void {
    if (names.has(name)) return;
    names.add(copyOfData(name));
    this.keptBytes += sizeOfData(name);
  }
}
