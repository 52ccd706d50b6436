import { expect, test } from "bun:test";
import { cp } from "node:fs/promises";
import { projectRoot } from "../../scripts/steps/project.ts";
import { startGuarded } from "../access/guarded-server.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { fileContents } from "../support/file-contents.ts";
import { lines } from "../support/lines.ts";
import { linkPackages } from "../support/linked-packages.ts";

interface Guest {
  /** Resolves with the status. */
  post(action: string, message?: string): Promise<number>;
  /** Resolves with the action of the page's first button that has this label. */
  actionOf(label: string): Promise<string>;
}

async function signIn(url: string): Promise<Guest> {
  const form = { method: "POST", redirect: "manual" } as const;
  const signedIn = await fetch(`${url}/account`, form);
  const headers = { cookie: signedIn.headers.get("set-cookie")?.split(";")[0] ?? "" };
  return {
    post: async (action, message = "") =>
      (await fetch(url + action, { ...form, headers, body: new URLSearchParams({ message }) })).status,
    async actionOf(label) {
      const page = await (await fetch(url, { headers })).text();
      return new RegExp(`action="([^"]+)".*<button>${label}<`).exec(page)?.[1] ?? "";
    },
  };
}

test.skipIf(Bun.which("node") === null)(
  "both buttons erase the stored and traced chats of the signed-in user alone (needs node)",
  async () => {
    using folder = temporaryDirectory();
    await linkPackages(folder.path);
    await cp(`${projectRoot}/examples/delete-chats`, folder.path, { recursive: true });
    await using server = await startGuarded();
    const token = await server.issue("read:shop/*", "append:shop/*", "erase:shop/*");
    await using application = Bun.spawn(["node", "server.mjs"], {
      cwd: folder.path,
      env: { PATH: process.env["PATH"], PORT: "0", LEDGER_URL: server.url, CONVERGE_LEDGER_TOKEN: token },
    });
    const url = String((await lines(application.stdout).next()).value);
    const [leaving, staying] = [await signIn(url), await signIn(url)];
    const words = ["lanterns", "kettles", "teapots", "blankets"];
    const left = (): string[] => {
      const files = [...fileContents(server.data).values()];
      return words.filter((word) => files.some((bytes) => bytes.includes(word)));
    };
    await leaving.post("/chats", "lanterns");
    await leaving.post(await leaving.actionOf("Send"), "kettles");
    await leaving.post("/chats", "teapots");
    await staying.post("/chats", "blankets");

    const deleteChat = await leaving.actionOf("Delete this chat");
    expect([await staying.post(deleteChat), left()]).toEqual([404, words]);
    expect([await leaving.post(deleteChat), left()]).toEqual([303, ["teapots", "blankets"]]);
    const deleteAccount = await leaving.actionOf("Delete my account");
    expect([await leaving.post(deleteAccount), left()]).toEqual([303, ["blankets"]]);
    expect(await leaving.post("/chats", "lanterns")).toBe(404);
    const { conversations } = await server.admin.conversations();
    expect(conversations).toMatchObject([{ source: "langgraph", twins: [expect.any(String)] }]);
  },
);
