import type { JsonObject } from "../../../../src/core/json-values.ts";
import type { ChatEntry } from "../catalog/stored-chats.ts";

/** The data of one or more steps of a chat. */
export interface Delivery {
  readonly chatName: string;
  /** The entries of each call of LangGraph's saver. */
  readonly appends: readonly (readonly ChatEntry[])[];
  readonly spans: JsonObject[];
}

export interface Listing {
  readonly rows: readonly { readonly name: string; readonly tokens: number }[];
  /** False if the server says that the rows may lack acknowledged steps. */
  readonly isExact: boolean;
}

/** A server that takes chats and answers questions. */
export interface Target {
  readonly pid: number;
  /** Resolves when all data is acknowledged. Refused calls are repeated. */
  deliver(delivery: Delivery): Promise<void>;
  listOf(user: string): Promise<Listing>;
  /** Makes the calls with which the server's own page refreshes its list of conversations. */
  poll(): Promise<Listing>;
  /** Resolves when no work is left for the acknowledged data. */
  catchUp(): Promise<void>;
}
