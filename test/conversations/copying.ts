/**
 * A person's copy as tests read it, and a scene that every kind of server must export alike.
 *
 * @module
 */

import { expect } from "bun:test";
import { Uint8ArrayReader, Uint8ArrayWriter, ZipReader } from "@zip.js/zip.js/lib/zip-core-custom.js";
import { LedgerStore } from "../../src/adapters/langgraph/index.ts";
import type { ExportReport, ExportUserOptions, LedgerClient } from "../../src/client/index.ts";
import { send } from "../console/recorded-traces.ts";
import { until } from "../support/until.ts";
import { traceContext, turnOf } from "./erasing.ts";

export class Files extends Map<string, Buffer> {
  /** Returns the text of all files whose paths have `part`. */
  text(part = ""): string {
    return [...this].flatMap(([path, data]) => (path.includes(part) ? String(data) : [])).join("\n");
  }

  json(path: string): unknown {
    return JSON.parse(String(this.get(path)));
  }
}

export async function copyOf(
  client: LedgerClient,
  user: string,
  options: ExportUserOptions = { allApplications: true },
): Promise<{ files: Files; report: ExportReport }> {
  const files = new Files();
  const report = await client.exportUser(user, (path, data) => files.set(path, Buffer.from(data)), options);
  return { files, report };
}

export async function unzipped(zip: Uint8Array): Promise<Files> {
  const files = new Files();
  const reader = new ZipReader(new Uint8ArrayReader(zip), { checkCrc32: true, useWebWorkers: false });
  for (const entry of await reader.getEntries())
    if (!entry.directory) files.set(entry.filename, Buffer.from(await entry.getData(new Uint8ArrayWriter())));
  return files;
}

/** Writes through `url`, and exports through `reader`, before and after an erasure. */
export async function copyBesideNeighbour(url: string, client: LedgerClient, reader = client): Promise<void> {
  const store = new LedgerStore({ client, prefix: "scene/langgraph-store/" });
  for (const user of ["quokka", "wombat"]) {
    const word = `${user}word`;
    await client.append(`scene/${user}`, "message", {
      role: "user",
      content: `${word} stored`,
      user_id: user,
    });
    await client.addFeedback(`scene/${user}`, { note: `${word} noted` });
    await store.put(["users", user], "diet", { text: `${word} remembered` });
    for (const trace of [user, "scene batch"])
      await send(url, turnOf({ trace, conversation: `traced-${user}`, word, user }));
  }
  const { files, report } = await until("the copy has all", async () => {
    const copy = await copyOf(reader, "quokka");
    return copy.report.conversations === 2 && copy.report.items === 1 && copy;
  });
  expect(report).toMatchObject({ complete: true, gaps: [], groupChats: [] });
  for (const text of ["stored", "noted", "remembered"]) expect(files.text()).toContain(`quokkaword ${text}`);
  for (const trace of ["quokka", "scene batch"])
    expect(files.text("traced-quokka.json")).toContain(traceContext(trace));
  expect(files.text("traced-quokka.txt")).toContain("quokkaword");
  expect(files.text()).not.toContain("wombat");

  await client.eraseUser("quokka", { allApplications: true, related: true });
  await expect(copyOf(reader, "quokka")).rejects.toThrow('no data of the user "quokka" was found');
  expect((await copyOf(reader, "wombat")).report).toMatchObject({ conversations: 2, items: 1 });
}
