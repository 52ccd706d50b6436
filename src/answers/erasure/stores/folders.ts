import { labelsOf } from "../../../indexes/catalog/labels.ts";
import { commonWords } from "../../../readers/twins/prefixes.ts";
import type { ChatUsers } from "../copies/chat-users.ts";
import type { ErasurePort } from "../model/port.ts";
import { firstContexts } from "../model/reads.ts";

/** Chats and tenants that are counted from 1 reach such a number too. */
const smallNumber = /^\d{1,7}$/;
const probesMax = 16;

/** Tells what the labels of a folder stand for, as far as the caller may read. No method may be called during a scan. */
export class Folders {
  readonly #port: ErasurePort;
  readonly #haveChats = new Map<string, Promise<boolean>>();
  readonly #areCounters = new Map<string, Promise<boolean>>();

  constructor(port: ErasurePort) {
    this.#port = port;
  }

  /** Tells if conversations are stored or traced under the name, as in `globex/threads/` or `otel/globex/`. */
  async hasTenant(home: string, name: string): Promise<boolean> {
    for (const prefix of [name, ...commonWords.values().map((word) => `${word}/${name}/`)])
      if (await this.hasChats(home + prefix)) return true;
    return false;
  }

  hasChats(prefix: string): Promise<boolean> {
    return this.#haveChats.getOrInsertComputed(prefix, async () => {
      if (!this.#port.mayReadWithin(prefix)) return false;
      return await this.#port.read(async (outlines) => {
        for await (const contextId of outlines.contexts(prefix)) if (!contextId.endsWith("/")) return true;
        return false;
      });
    });
  }

  /** True if the user's id at the label `at` is a number that counts something else. One chat there whose users have other numbers shows it. */
  async isCoincidence(contextId: string, at: number, user: string, chatUsers: ChatUsers): Promise<boolean> {
    if (at === 0 || !smallNumber.test(user)) return false;
    return await this.#areCounters.getOrInsertComputed(
      `${contextId.split("/", at).join("/")}/`,
      async (folder) => {
        for (const id of await firstContexts(this.#port, folder, probesMax)) {
          const label = labelsOf(id)[at] ?? "";
          const users = smallNumber.test(label) ? await chatUsers.of(id) : [];
          if (users.some((each) => smallNumber.test(each)) && !users.includes(label)) return true;
        }
        return false;
      },
    );
  }
}
