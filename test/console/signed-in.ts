import type { Page } from "playwright-core";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { startInProcessServer } from "../support/in-process-server.ts";

export interface ConsoleServer extends AsyncDisposable {
  readonly url: string;
  readonly admin: LedgerClient;
  /** Fills in the form with a new token. */
  readonly signIn: (page: Page, ...scopes: string[]) => Promise<void>;
}

/** Starts a server in this process, which wants a token. */
export async function startWithTokens(): Promise<ConsoleServer> {
  const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {
    auth: "always",
  });
  const { url } = server;
  const admin = createLedgerClient({
    url,
    token: (await Bun.file(`${server.data}/admin.token`).text()).trim(),
  });
  return {
    url,
    admin,
    async signIn(page, ...scopes) {
      await page.getByLabel("Token").fill((await admin.access.issue("operator", scopes)).token);
      await page.keyboard.press("Enter");
    },
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };
}
