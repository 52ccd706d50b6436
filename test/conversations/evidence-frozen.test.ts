/** The frozen copies keep the files of their releases valid when today's readers or page change, and excuse no edit. */

import { afterEach, beforeEach, describe, expect, mock, spyOn, test } from "bun:test";
import { dataFolder } from "../../scripts/record-release/recording.ts";
import { plainTextOf } from "../../src/answers/evidence/markup.ts";
import * as page from "../../src/answers/evidence/page.ts";
import * as readers from "../../src/answers/evidence/read-disclosed.ts";
import type { Reading } from "../../src/answers/evidence/reading.ts";
import { type FrozenRelease, frozenReleases } from "../../src/answers/evidence/releases.ts";
import { reportOf } from "../../src/answers/evidence/report.ts";
import { verifyConversation } from "../../src/answers/evidence/verify.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { withMessages } from "./evidence-forgery.ts";
import { readPinnedFiles } from "./evidence-samples.ts";

const hasher = await loadHasher();
const { key, complete, extracts = {} } = readPinnedFiles(`${dataFolder}/0.6.0/conversations.json.zst`);
const [{ readDisclosed }, { pageOf }] = [readers, page];

async function verdictOf(file: string): Promise<string> {
  return plainTextOf(reportOf(await verifyConversation(file, { keys: [key], hasher }), false).verdict);
}

function changeReaders(change: (reading: Reading) => Reading): void {
  spyOn(readers, "readDisclosed").mockImplementation(async (...given) => {
    const read = await readDisclosed(...given);
    return read && { ...read, reading: change(read.reading) };
  });
}

function withFurtherMessage(reading: Reading): Reading {
  const parts = [{ kind: "text", name: "", failed: false, text: "Overlooked until now." }];
  const further = reading.messages.slice(-1).map((last) => ({ ...last, parts }));
  return { ...reading, messages: [...reading.messages, ...further] };
}

afterEach(() => {
  mock.restore();
});

describe.each([
  ["page 2 that 0.5.0 reads alike", "unusual/refund", 2, "0.5.0"],
  ["page 2 that 0.5.0 reads otherwise", "stores/plain-ui-messages", 2, "0.6.0"],
  ["page 3", "traced/handlers.langfuse/shop/with-examples-1", 3, "0.6.0"],
  ["own attribute names", "otel/desk/north:chat-of-customer-3", 3, "0.6.0"],
])("a file of 0.6.0 with %s", (_, id, version, release) => {
  const [file = "", extract = ""] = [complete[id], extracts[id]];

  test("is read differently once the readers contradict it", async () => {
    changeReaders((reading) => ({
      ...reading,
      messages: reading.messages.map((each) => ({ ...each, role: "another" })),
    }));
    for (const each of [file, extract]) expect(await verdictOf(each)).toStartWith("Read differently. ");
  });

  describe("once the readers find more and the page looks different", () => {
    let shortened: string;

    beforeEach(async () => {
      shortened = await withMessages(file, key, (messages) => messages.slice(0, -1));
      changeReaders(withFurtherMessage);
      spyOn(page, "pageOf").mockImplementation((...given) => `${pageOf(...given)}<hr>`);
    });

    test("is verified, and the verdict names the release", async () => {
      expect(file).toContain(`\npage ${version}\n`);
      expect(await verdictOf(file)).toMatch(
        new RegExp(`^Verified\\. [^]*what version ${release} reads[^]*Overlooked`),
      );
      expect(await verdictOf(extract)).toMatch(/^Verified extract\. [^]*adds to it[^]*Overlooked/);
    });

    test("is refused with an edited page", async () => {
      for (const each of [file, extract])
        expect(await verdictOf(each.replace("<h1>", "<h1>Paid. "))).toStartWith("The file's page differs. ");
    });

    test("is read differently without its last message", async () => {
      expect(await verdictOf(shortened)).toStartWith("Read differently. ");
    });
  });
});

test("a file that agrees with today's code loads no copy", async () => {
  const loads = frozenReleases.map((release) => spyOn(release, "load"));
  for (const files of [complete, extracts])
    expect(await verdictOf(files["unusual/refund"] ?? "")).toStartWith("Verified");
  for (const load of loads) expect(load).not.toHaveBeenCalled();
});

test("a release whose readers fail does not keep the next from being asked", async () => {
  changeReaders(withFurtherMessage);
  spyOn(frozenReleases[0] as FrozenRelease, "load").mockResolvedValue({
    readDisclosed: () => Promise.reject(new TypeError("unknown shape")),
  });
  expect(await verdictOf(complete["unusual/refund"] ?? "")).toMatch(/^Verified\. [^]*version 0\.6\.0 reads/);
});
