/**
 * The applications' processes, and the requests that a person's page sends to them.
 *
 * @module
 */

import { lines } from "../../test/support/lines.ts";
import { within } from "../../test/support/until.ts";
import { bun } from "../steps/project.ts";
import { refusalText } from "./model.ts";
import { type ApplicationName, type Chat, type Turn, usesChatStore } from "./truth.ts";

export const applicationsFolder = `${import.meta.dir}/applications`;

/** Longer than the applications wait for the ledger. */
export const patienceMs = 240_000;

const programs: Readonly<Record<ApplicationName, string>> = {
  graph: "graph.mjs",
  chat: "chat.mjs",
  shop: "chat.mjs",
  helpdesk: "traced.mjs",
  kiosk: "traced.mjs",
};

export interface ApplicationSettings {
  readonly modelUrl: string;
  readonly ledgerUrls: readonly string[];
  readonly folder: string;
}

export class Applications implements AsyncDisposable {
  readonly #processes: Bun.Subprocess[] = [];
  readonly #urls = new Map<string, string>();
  readonly #settings: ApplicationSettings;

  constructor(settings: ApplicationSettings) {
    this.#settings = settings;
  }

  /** The programs inherit no variable, so they find no key or address of a real service. */
  async start(): Promise<void> {
    const { folder, ...addresses } = this.#settings;
    const startOne = async ([name, program]: [string, string]): Promise<void> => {
      const command = [bun, "--no-install", `${applicationsFolder}/${program}`];
      const child = Bun.spawn([...command, JSON.stringify({ name, ...addresses })], {
        cwd: folder,
        env: { HOME: folder },
        stdio: ["pipe", "pipe", this.#logOf(name)],
      });
      this.#processes.push(child);
      const { value: url } = await within(`${name} listens`, lines(child.stdout).next(), patienceMs);
      if (typeof url !== "string") throw new Error(`${name} has ended:\n${await this.#logOf(name).text()}`);
      this.#urls.set(name, url);
    };
    await Promise.all(Object.entries(programs).map(startOne));
  }

  /** Resolves when the answer has ended. Throws unless it ends as the model's script says. */
  async play(chat: Chat, turn: Turn): Promise<void> {
    const message = { id: turn.questionId, role: "user", parts: [{ type: "text", text: turn.question }] };
    const trigger = turn.kind === "regenerate" ? "regenerate-message" : "submit-message";
    const response = await this.#post(chat, "/api/chat", { id: chat.id, messages: [message], trigger });
    const error = usesChatStore(chat) ? await this.#follow(chat, turn, response) : await errorOf(response);
    const refusal = usesChatStore(chat) ? "An error occurred." : refusalText;
    const isAsScripted = turn.replies.at(-1) === "invalid" ? error?.includes(refusal) : error === undefined;
    if (isAsScripted !== true || turn.calls.length !== turn.replies.length)
      throw new Error(`${turn.calls.length} calls for ${turn.replies.join(", ")}: ${error ?? "no error"}`);
  }

  /** Resolves when the spans of all ended turns have reached the ledger. */
  async flush(only?: ApplicationName): Promise<void> {
    for (const [name, url] of this.#urls) {
      if (only !== undefined && name !== only) continue;
      const error = await errorOf(await fetch(`${url}/flush`, { signal: AbortSignal.timeout(patienceMs) }));
      if (error !== undefined) throw new Error(`${name} cannot send its spans: ${error}`);
    }
  }

  /** An application prints only errors, such as an answer or a span that could not be stored. */
  async complaints(): Promise<string[]> {
    const logs = Object.keys(programs).map(async (name) => ({ name, text: await this.#logOf(name).text() }));
    return (await Promise.all(logs))
      .filter(({ text }) => text !== "")
      .map(({ name, text }) => `${name}.log has errors: ${text.slice(0, 500)}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of this.#processes) child.kill("SIGKILL");
    await Promise.all(this.#processes.map(({ exited }) => exited));
  }

  /** Reads the AI SDK's stream, and returns its error. */
  async #follow(chat: Chat, turn: Turn, response: Response): Promise<string | undefined> {
    if (!response.ok || response.body === null) return await errorOf(response);
    let error: string | undefined;
    for await (const line of lines(response.body)) {
      if (!line.startsWith("data: {")) continue;
      const event = JSON.parse(line.slice("data: ".length)) as { type: string; errorText?: string };
      error ??= event.errorText;
      if (event.type !== "text-delta" || turn.replies[0] !== "stopped") continue;
      const startMs = performance.now();
      error ??= await errorOf(await this.#post(chat, `/api/chat/${chat.id}/stop`, {}));
      turn.stopMs = performance.now() - startMs;
    }
    return error;
  }

  #post({ application, person }: Chat, path: string, body: object): Promise<Response> {
    return fetch(`${this.#urls.get(application)}${path}`, {
      method: "POST",
      headers: { "content-type": "application/json", "x-user": person.id },
      body: JSON.stringify(body),
      signal: AbortSignal.timeout(patienceMs),
    });
  }

  #logOf(name: string): Bun.BunFile {
    return Bun.file(`${this.#settings.folder}/${name}.log`);
  }
}

async function errorOf(response: Response): Promise<string | undefined> {
  const text = await response.text();
  return response.ok ? undefined : `${response.status} ${text}`;
}
