// The user and the prefix that have a chat, as moves and copies change them, and the chat's usage there.
import { expect } from "bun:test";
import type { UIMessage } from "ai";
import { type ChatStore, createChatStore } from "../../../../../src/adapters/ai-sdk/index.ts";
import { runCli } from "../../../../../src/cli/cli.ts";
import { createLedgerClient, type LedgerClient } from "../../../../../src/client/index.ts";
import { clientTools } from "../../../../cli/client-tools.ts";
import { memoryIo } from "../../../../support/memory-io.ts";

export class ChatOwner {
  readonly id: string;
  readonly #url: string;
  readonly #client: LedgerClient;
  #prefix = "chats/";
  #userId: string = crypto.randomUUID();

  constructor(url: string, id: string) {
    this.id = id;
    this.#url = url;
    this.#client = createLedgerClient({ url });
  }

  /** An application makes a store for each request. */
  newStore(): ChatStore<UIMessage> {
    const [client, prefix, userId] = [this.#client, this.#prefix, this.#userId];
    return createChatStore({ client, prefix, userId, flushMs: 10, onError: () => {} });
  }

  async move(): Promise<void> {
    const guest = this.newStore();
    this.#userId = crypto.randomUUID();
    await guest.move(this.id, this.newStore());
    expect(await guest.load(this.id)).toEqual([]);
  }

  /** Goes on with the import of a dump. */
  async copy(): Promise<void> {
    const dump = await this.#cli(["dump", await this.newStore().contextOf(this.id)]);
    await this.#cli(["import", "--prefix", "copy/"], dump);
    this.#prefix = `copy/${this.#prefix}`;
  }

  /** Returns each step of all branches, with its time and its figures. */
  async steps(): Promise<unknown> {
    const { groups } = await this.#client.count({
      context: await this.newStore().contextOf(this.id),
      groupBy: ["step.time", "step.kind", "step.status", "step.total_tokens"],
    });
    return groups;
  }

  async tokensDuring(since: Date, until: Date): Promise<{ input: number; output: number }> {
    const during = `${since.toISOString()}..${until.toISOString()}`;
    const { totals } = await this.#client.usage({ prefix: await this.newStore().contextOf(this.id), during });
    return { input: totals.inputTokens ?? 0, output: totals.outputTokens ?? 0 };
  }

  async #cli(args: string[], input = ""): Promise<string> {
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: this.#url }, input });
    if ((await runCli(args, io, clientTools)) !== 0) throw new Error(io.written.err());
    return io.written.out();
  }
}
