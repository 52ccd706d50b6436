/**
 * The shapes that the OpenAI Agents SDK gives to a session, so that the adapter need not import it.
 *
 * @module
 */

export type HistoryTransaction<Item> =
  | { readonly type: "append_items"; readonly items: readonly Item[] }
  | {
      readonly type: "replace_suffix";
      readonly expectedSuffix: readonly Item[];
      readonly replacement: readonly Item[];
    };

export interface HistoryTransactionArgs<Item> {
  /** Stays the same when the transaction is retried. */
  readonly operationId: string;
  readonly transaction: HistoryTransaction<Item>;
}

export interface HistoryMutation<Item> {
  readonly type: "replace_function_call";
  readonly callId: string;
  readonly replacement: Item;
}

export interface RunContext {
  /** The application's object for the run. */
  readonly context?: unknown;
}
