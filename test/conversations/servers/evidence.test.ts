import { describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/ledger-client.ts";
import { firstToken } from "../../access/guarded-server.ts";
import { expectAccessible, lacksChromium, useChromium } from "../../console/browser.ts";
import { choose } from "../../console/chat-menus.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { startInProcessServer } from "../../support/in-process-server.ts";
import { isReleaseTier } from "../../support/release-tier.ts";
import { hasOpenssl, startAuthority } from "../../support/timestamp-authority.ts";
import { until } from "../../support/until.ts";
import { startWitnessedLedger } from "../../support/witnessed-ledger.ts";
import { cli, storeSession, storeTraces, subagentOf, verify } from "../evidence-data.ts";

const workerUrl = new URL("../../../src/server/store-writer.ts", import.meta.url);
const open = useChromium();
const prove = (url: string, id: string, ...flags: string[]) =>
  cli(["prove", "--conversation", id, "--url", url, ...flags]);

describePostgres("evidence of a conversation", (database) => {
  test("is made by one server of what another stored, and verifies with the other's key", async () => {
    using folder = temporaryDirectory();
    const store = { store: await database().newDatabase(), keyFile: `${folder.path}/key` };
    await using first = await startInProcessServer(workerUrl, store);
    await using second = await startInProcessServer(workerUrl, store);
    const id = await storeTraces(first.url, "otel/");
    for (const flags of [[], ["--complete"]]) {
      const { out } = await prove(second.url, id, ...flags);
      expect(await verify(out, "--key", await first.server.logKey())).toMatchObject({ code: 0, err: "" });
    }
  });
});

test("in a cluster, the reader needs the key of each node that has signed a part", async () => {
  const settings = { gossip: "127.0.0.1:0", gossipTiming: "local", replicas: "1" };
  await using a = await startInProcessServer(workerUrl, { ...settings, nodeName: "a" });
  const join = [a.server.places[0]?.[1].split(" ")[0] ?? ""];
  await using b = await startInProcessServer(workerUrl, { ...settings, nodeName: "b", join });
  for (const { url } of [a, b])
    await until("the nodes are balanced", async () =>
      (await (await fetch(`${url}/metrics`)).text()).includes("\nconverge_ledger_members_placed 2\n"),
    );
  const [keyOfA, keyOfB] = [await a.server.logKey(), await b.server.logKey()];
  let round = 0;
  // Placement depends on the random ids of the nodes.
  const file = await until("both nodes sign", async () => {
    const { out, err } = await prove(a.url, await storeTraces(b.url, `round-${(round += 1)}/`), "--complete");
    return err.includes(keyOfA) && err.includes(keyOfB) && out;
  });
  expect(await verify(file, "--key", keyOfA, "--key", keyOfB)).toMatchObject({ code: 0, err: "" });
  const { code, err } = await verify(file, "--key", keyOfA);
  expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining(keyOfB.split("+")[0] ?? "") });

  const extract = await until("one node seals what the other has signed", async () => {
    const id = `chat-${(round += 1)}`;
    await createLedgerClient({ url: a.url }).append(id, "message", { role: "user", content: "Hello" });
    const { out, err } = await prove(a.url, id);
    return err.includes(keyOfA) && err.includes(keyOfB) && out;
  });
  expect(await verify(extract, "--key", keyOfA, "--key", keyOfB)).toMatchObject({ code: 0, err: "" });
  expect((await verify(extract, "--key", keyOfB)).err).toContain("the extract is sealed by");
});

test("a part that the caller may not read stays out, and the file is incomplete", async () => {
  await using server = await startInProcessServer(workerUrl, { auth: "always" });
  const token = await firstToken(server);
  const admin = createLedgerClient({ url: server.url, token });
  await storeSession(admin, "session");
  const env = { CONVERGE_LEDGER_TOKEN: (await admin.access.issue("reader", ["read:session"])).token };
  const proveAs = (id: string, ...flags: string[]) =>
    cli(["prove", "--conversation", id, "--url", server.url, ...flags], { env });
  for (const flags of [[], ["--complete"]]) {
    const { out, err } = await proveAs("session", ...flags);
    expect(err).toContain(`incomplete: ${subagentOf("session")}`);
    expect(out).not.toContain("ferns.txt");
    expect((await verify(out, "--key", await server.server.logKey())).out).toStartWith("Incomplete. ");
  }
  const lastEntries = ["session", subagentOf("session")].map((contextId) => ({ contextId, sequence: 4n }));
  const reader = createLedgerClient({ url: server.url, token: env.CONVERGE_LEDGER_TOKEN });
  await expect(reader.sealExtract({ contextId: "session", lastEntries })).rejects.toThrow(
    "permission_denied",
  );
  expect(await proveAs(subagentOf("session"))).toMatchObject({ code: 1, out: "" });
});

describe.skipIf(!hasOpenssl || lacksChromium)(
  "with a witness and an authority (needs openssl and Chromium)",
  () => {
    test("the console's file opens without a network, and both verifiers accept it", async () => {
      await using authority = await startAuthority();
      await using ledger = await startWitnessedLedger([
        "--timestamp-url",
        authority.url,
        "--timestamp-interval-ms",
        "200",
      ]);
      const {
        server: { url },
        folder,
      } = ledger;
      await storeSession(createLedgerClient({ url }), "session");
      const strictly = ["--policy", `${folder}/policy`, "--timestamp-ca", authority.caFile];
      const { out } = await until("all parts are stamped", async () => {
        const outcome = await verify((await prove(url, "session")).out, ...strictly);
        return outcome.code === 0 && outcome;
      });
      expect(out).toMatch(/first shown to outsider[^]*it existed before/);
      const key = await Bun.file(`${folder}/logs`).text();
      await Bun.write(`${folder}/logs`, `${key}contexts ${key}`);
      const cosigned = await until(
        "the witness cosigns contexts",
        async () => (await prove(url, "session", "--cosign-context", "--complete")).out || false,
      );
      const alone = await verify(cosigned, "--key", key);
      expect(alone.out).toMatch(/whose key was not given[^]*Operator's signature[^]*Further signature/);
      const cosignedExtract = (await prove(url, "session", "--cosign-context")).out;
      const cosignedOnly = ["--policy", `${folder}/policy`, "--require-cosigned-context"];
      expect(await verify(cosignedExtract, ...cosignedOnly)).toMatchObject({ code: 0, err: "" });

      await using tab = await open(`${url}/console/c/session`);
      const { page } = tab;
      await choose(page, "Save as evidence", "Share");
      await page
        .getByRole("listitem")
        .filter({ hasText: /^fields: .*\bcwd\b/ })
        .waitFor();
      const saving = page.waitForEvent("download");
      await page.getByRole("button", { name: "Save the file" }).click();
      await (await saving).saveAs(`${folder}/extract.html`);
      const checked = await cli(["verify", `${folder}/extract.html`, ...strictly]);
      expect(checked).toMatchObject({ code: 0, out: expect.stringMatching(/^Verified extract\. /) });

      await page.getByLabel("Complete").check();
      await page.getByText("The complete file has all").waitFor();
      const savingComplete = page.waitForEvent("download");
      await page.getByRole("button", { name: "Save the file" }).click();
      const path = `${folder}/chat.html`;
      await (await savingComplete).saveAs(path);
      expect(await cli(["verify", path, "--complete", ...strictly])).toMatchObject({ code: 0, err: "" });

      await page.goto(`${url}/console/verify`);
      await page.getByLabel("File of the evidence").setInputFiles(path);
      await page.getByLabel("Verifier key or policy").fill(ledger.server.stdout());
      await page.getByRole("status").filter({ hasText: "Verified." }).waitFor();
      await page.getByText("File does not exist").waitFor();
      if (isReleaseTier) await expectAccessible(page, "verify-conversation");

      const asked: string[] = [];
      page.on("request", (request) => asked.push(request.url()));
      await page.goto(`file://${path}`);
      await page.getByText("A file cannot vouch for itself").waitFor();
      expect(asked).toEqual([`file://${path}`]);
    });
  },
);
