/** The files of deploy/sign-in, with the real oauth2-proxy and nginx, Chromium, and a mock provider. */

import { describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { condaProgram } from "../../scripts/steps/conda-peers.ts";
import { lacksChromium, until, useChromium } from "../console/browser.ts";
import { startTeamLedger, type TeamLedger } from "../console/team-ledger.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { freePort } from "../support/free-port.ts";

const oauth2Proxy = condaProgram("oauth2-proxy");
const lacksPeers = oauth2Proxy === null || Bun.which("nginx") === null || lacksChromium;
const open = useChromium();
const deployed = (name: string): string => `${import.meta.dir}/../../deploy/sign-in/${name}`;

/** Returns the ledger's public address. Only addresses, secrets, TLS and the interval of refreshes differ from the files. */
async function startProxies(stack: AsyncDisposableStack, ledger: TeamLedger): Promise<string> {
  const [publicPort, proxyPort] = [await freePort(), await freePort()];
  const url = `http://127.0.0.1:${publicPort}/ledger`;
  const env = {
    OAUTH2_PROXY_CLIENT_SECRET: "unchecked",
    OAUTH2_PROXY_COOKIE_SECRET: crypto.getRandomValues(new Uint8Array(16)).toHex(),
    OAUTH2_PROXY_OIDC_ISSUER_URL: ledger.provider.issuer,
    OAUTH2_PROXY_HTTP_ADDRESS: `127.0.0.1:${proxyPort}`,
    OAUTH2_PROXY_UPSTREAMS: `${ledger.url}/`,
    OAUTH2_PROXY_REDIRECT_URL: `${url}/oauth2/callback`,
    OAUTH2_PROXY_COOKIE_SECURE: "false",
    OAUTH2_PROXY_COOKIE_REFRESH: "2s",
  };
  const folder = stack.use(temporaryDirectory()).path;
  stack.use(
    Bun.spawn([oauth2Proxy ?? "", "--config", deployed("oauth2-proxy.cfg")], { env, stdout: "ignore" }),
  );
  const location = (await Bun.file(deployed("nginx.conf")).text()).replaceAll(":4180", `:${proxyPort}`);
  const paths = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map(
    (name) => `${name}_temp_path spool;`,
  );
  await Bun.write(
    `${folder}/nginx.conf`,
    `daemon off; master_process off; pid nginx.pid; events {}
    http { access_log off; ${paths.join("")} server { listen 127.0.0.1:${publicPort};\n${location} } }`,
  );
  stack.use(Bun.spawn(["nginx", "-p", folder, "-c", "nginx.conf", "-e", "stderr"]));
  await until("both proxies answer", async () => (await fetch(`${url}/ping`)).ok);
  return url;
}

async function signInAs(page: Page, role: string): Promise<void> {
  await page.getByRole("link", { name: role, exact: true }).click();
  await page.locator(".caller").getByText(`${role}@example.org`).waitFor();
}

/** Returns the status of a request with the page's cookies. */
function statusOf(page: Page, url: string): Promise<number> {
  return page.evaluate(`fetch(${JSON.stringify(url)}).then(({ status }) => status)`);
}

describe.skipIf(lacksPeers)("under a sub-path (needs oauth2-proxy, nginx and Chromium)", () => {
  test("two people get the rights of their groups, and see the end of their sign-in", async () => {
    await using stack = new AsyncDisposableStack();
    const ledger = stack.use(await startTeamLedger());
    const url = await startProxies(stack, ledger);
    const { people, lifetimeSeconds } = ledger.provider;
    lifetimeSeconds.set("support", 20);

    const { page: support } = stack.use(await open(`${url}/console/`));
    await signInAs(support, "support");
    expect(support.url()).toBe(`${url}/console/`);
    await support.getByText("About chats/refund").waitFor();
    expect(await support.locator(".row-title").allTextContents()).toEqual(["About chats/refund"]);
    await support.getByText("About chats/refund").click();
    await support.getByRole("button", { name: "Thumb down" }).first().press("Enter");
    await until("the thumb is stored", async () => (await ledger.admin.feedback("chats/refund")).length > 0);
    expect(await ledger.admin.feedback("chats/refund")).toMatchObject([{ author: "oidc:support" }]);
    const chatUrl = support.url();

    // A shared link survives the sign-in.
    const { page: privacy } = stack.use(await open(chatUrl));
    await signInAs(privacy, "privacy");
    expect(privacy.url()).toBe(chatUrl);
    await privacy.getByText("It is settled.").waitFor();
    const offersErasure = async (page: Page): Promise<boolean> => {
      await page.getByRole("button", { name: "More actions", exact: true }).press("Enter");
      return (await page.locator(".menu-items:visible").innerText()).includes("Erase this conversation");
    };
    expect([await offersErasure(support), await offersErasure(privacy)]).toEqual([false, true]);
    const dispute = `${url}/v1/contexts/legal%2Fdispute/entries`;
    expect([await statusOf(support, dispute), await statusOf(privacy, dispute)]).toEqual([403, 200]);

    // A refreshed token has the new groups.
    people.set("privacy", { ...people.get("privacy"), groups: ["staff"] });
    await privacy.getByText("no rule gives you any rights").waitFor();

    // After a failed refresh the proxy keeps the session until its token has expired.
    const claims = people.get("support") ?? {};
    people.delete("support");
    await support.getByRole("heading", { name: "Your sign-in has ended" }).waitFor();
    expect(await support.locator("body").innerText()).not.toMatch(/It is settled|Token/);
    people.set("support", claims);
    await support.getByRole("button", { name: "Sign in again" }).click();
    await signInAs(support, "support");
    await support.getByText("It is settled.").waitFor();

    await support.goto(`${url}/oauth2/sign_out`);
    await support.getByRole("heading", { name: "Provider" }).waitFor();
  });
});
