import { afterAll, describe, expect, test } from "bun:test";
import { until } from "../support/until.ts";
import { lacksChromium, useChromium } from "./browser.ts";
import { startWithTokens } from "./signed-in.ts";

const open = useChromium();
const server = await startWithTokens();
afterAll(() => server[Symbol.asyncDispose]());
const { url, admin, signIn } = server;

describe.skipIf(lacksChromium)("the sign-in page in Chromium", () => {
  test("suggests a token that can give a thumb", async () => {
    await admin.append("batch", "message", { role: "assistant", content: "It comes tomorrow." });
    await using tab = await open(`${url}/console/in/batch`);
    const { page } = tab;
    const command = await page.getByText("token new").innerText();
    const scopes = command.match(/\w+:\*/g) ?? [];
    expect(scopes).toEqual(["read:*", "feedback:*"]);
    await signIn(page, ...scopes);
    await page.getByRole("button", { name: "Thumb down" }).press("Enter");
    await until("the thumb is stored", async () => (await admin.feedback("batch")).length > 0);
    expect(await admin.feedback("batch")).toMatchObject([{ thumb: "down" }]);
  });
});
