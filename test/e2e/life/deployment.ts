export type StoreKind = "file" | "postgres";
export type Version = "previous" | "current";

export interface RestoreOptions {
  readonly into: StoreKind;
  /** Where the erasures since the backup are taken from. */
  readonly removals: "list" | "store" | "none";
}

/** Where a ledger lives, and what its operator does there. A method returns when the ledger serves again. */
export interface Deployment extends AsyncDisposable {
  /** The same for the whole life. */
  readonly url: string;
  restart(): Promise<void>;
  /** Restarts after `kill -9`. */
  crash(): Promise<void>;
  install(version: Version): Promise<void>;
  /** Always to the same place. */
  backUp(): Promise<void>;
  restore(options: RestoreOptions): Promise<void>;
  /** Moves to the other kind of store. `former` is the store that the last copy has left. */
  copy(target: "empty" | "former"): Promise<void>;
  addStandby(mode: "synchronous" | "asynchronous"): Promise<Standby>;
  changeKey(change: "rotate" | "retire"): Promise<void>;
  compact(): Promise<void>;
  /** The last lines that its servers have logged. */
  log(): string;
}

export interface Standby {
  /** Lets it catch up, and then keeps all later commits from it. */
  disconnect(): Promise<void>;
  /** Crashes the primary, and takes its place. */
  promote(server: "running" | "stopped"): Promise<void>;
}
