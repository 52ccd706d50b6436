import { afterAll, describe, expect, test } from "bun:test";
import type { Page } from "playwright-core";
import { type Files, unzipped } from "../conversations/copying.ts";
import { turnOf } from "../conversations/erasing.ts";
import { expectAccessible, lacksChromium, useChromium } from "./browser.ts";
import { otlpRequestsOf } from "./recorded-traces.ts";
import { startWithTokens } from "./signed-in.ts";

const open = useChromium();
const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin, signIn } = server;

const user = "<i>a&b</i>";
const address = `${url}/console/person?${new URLSearchParams({ user }).toString()}`;
for (const [id, content] of Object.entries({ "acme/a": "acmeword", "clinic/b": "clinicword" }))
  await admin.append(id, "message", { role: "user", content, user_id: user });
await admin.addFeedback("acme/a", { thumb: "up" });

async function savedBy(page: Page, button: string): Promise<[name: string, files: Files]> {
  const [download] = await Promise.all([
    page.waitForEvent("download"),
    page.getByRole("button", { name: button, exact: true }).click(),
  ]);
  return [download.suggestedFilename(), await unzipped(await Bun.file(await download.path()).bytes())];
}

describe.skipIf(lacksChromium)("a person's copy in Chromium", () => {
  test("is saved with a token that may only read, from the chosen application", async () => {
    await using tab = await open(address);
    const { page } = tab;
    await signIn(page, "read:*");
    await page.getByRole("button", { name: "Download" }).click();
    const [name, files] = await savedBy(page, "acme/");
    expect(name).toBe("personal-data-_3Ci_3Ea&b_3C-i_3E.zip");
    expect(files.text()).toContain("acmeword");
    expect(files.text()).not.toContain("clinicword");
    await page.getByText("The copy is saved.").waitFor();
    await page.getByRole("link", { name: "search for the id" }).waitFor();
    expect(await page.getByText(/group chat|It leaves out/).count()).toBe(0);
    await expectAccessible(page, "download");
  });

  test("does not offer its applications beside those of an erasure", async () => {
    await using tab = await open(address);
    const { page } = tab;
    await signIn(page, "read:*", "erase:*");
    await page.getByRole("button", { name: "Download" }).click();
    await page.getByRole("button", { name: "All applications" }).waitFor();
    await page.getByRole("button", { name: "Forget this person" }).click();
    await page.getByRole("radio", { name: "All applications" }).waitFor();
    expect(await page.getByText("All applications").count()).toBe(1);
  });

  test("the plan of an erasure counts the turns of other people that stay", async () => {
    const headers = {
      authorization: `Bearer ${(await admin.access.issue("shop", ["append:*"])).token}`,
      "content-type": "application/json",
    };
    const turns = ["one", "two", "three"].flatMap((name) =>
      turnOf({ trace: name, conversation: "1", word: `${name}word`, user: name }),
    );
    for (const [signal, request] of Object.entries(otlpRequestsOf(turns)))
      await fetch(`${url}/v1/${signal}`, { method: "POST", headers, body: JSON.stringify(request) });
    await using tab = await open(`${url}/console/person?user=one`);
    await signIn(tab.page, "read:*", "erase:*");
    await tab.page.getByRole("button", { name: "Forget this person" }).click();
    await tab.page.getByText("2 turns of other people with this id stay.").waitFor();
    expect(await tab.page.getByText("erased too").count()).toBe(0);
  });

  test("tells of the group chats in it, and of the doubtful contexts that it leaves out", async () => {
    for (const user_id of ["member", "guest"])
      await admin.append("rooms/1", "message", { role: "user", content: `I am the ${user_id}`, user_id });
    const headers = {
      authorization: `Bearer ${(await admin.access.issue("desk", ["append:*"])).token}`,
      "content-type": "application/json",
      "ledger-prefix": "rooms/",
    };
    const turns = ["member", "stranger", undefined].flatMap((name) =>
      turnOf({
        trace: `desk ${name}`,
        conversation: "desk",
        word: `${name}word`,
        ...(name && { user: name }),
      }),
    );
    for (const [signal, request] of Object.entries(otlpRequestsOf(turns)))
      await fetch(`${url}/v1/${signal}`, { method: "POST", headers, body: JSON.stringify(request) });
    await using tab = await open(`${url}/console/person?user=member&prefix=rooms/`);
    const { page } = tab;
    await signIn(page, "read:*");
    await page.getByRole("button", { name: "Download" }).click();
    const all = page.getByRole("button", { name: "All in rooms/" });
    await all.or(page.getByText("The copy is saved.")).waitFor();
    if (await all.isVisible()) await all.click();
    await page.getByText("It has 1 group chat, with other people's messages.").waitFor();
    expect(await page.getByText("It leaves out 1 context that may be about this person").count()).toBe(1);
  });

  test("with a gap is saved only on request, and is named incomplete", async () => {
    await using tab = await open(address);
    const { page } = tab;
    await signIn(page, "read:acme/a");
    await page.getByRole("button", { name: "Download" }).click();
    await page.getByText("the copy is incomplete").waitFor();
    const [name, files] = await savedBy(page, "Save what can be read");
    expect([name.endsWith("-incomplete.zip"), files.has("INCOMPLETE.txt")]).toEqual([true, true]);
  });
});
