import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { clientId, type MockProvider, startMockProvider } from "../identity/mock-provider.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { startInProcessServer } from "../support/in-process-server.ts";

export interface TeamLedger extends AsyncDisposable {
  readonly url: string;
  readonly admin: LedgerClient;
  readonly provider: MockProvider;
}

const people = {
  support: { email: "support@example.org", email_verified: true, groups: ["staff", "support"] },
  privacy: { email: "privacy@example.org", email_verified: true, groups: ["staff", "privacy"] },
  visitor: { email: "visitor@example.org", email_verified: true, groups: ["staff"] },
};

const rules = "groups=support read:chats/* feedback:chats/*\ngroups=privacy read:* erase:*\n";

/** Starts a provider, and a server in this process that gives rights by its groups. It has `chats/refund` and `legal/dispute`. */
export async function startTeamLedger(): Promise<TeamLedger> {
  const stack = new AsyncDisposableStack();
  const provider = stack.use(await startMockProvider(people));
  const oidcScopes = `${stack.use(temporaryDirectory()).path}/scopes`;
  await Bun.write(oidcScopes, rules);
  const settings = { auth: "always", oidcIssuer: provider.issuer, oidcAudience: clientId, oidcScopes };
  const { url, data } = stack.use(
    await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), settings),
  );
  const admin = createLedgerClient({ url, token: (await Bun.file(`${data}/admin.token`).text()).trim() });
  for (const id of ["chats/refund", "legal/dispute"]) {
    await admin.append(id, "messages", { role: "user", content: `About ${id}` });
    await admin.append(id, "messages", { role: "assistant", content: "It is settled." });
  }
  return { url, admin, provider, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}
