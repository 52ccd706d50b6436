import { expect, test } from "bun:test";
import { create } from "@bufbuild/protobuf";
import { Feed } from "../../console/context/feed.ts";
import { ledgerEntry } from "../../src/client/entry.ts";
import { pause } from "../../src/client/pause.ts";
import { erasesMetadataName } from "../../src/core/erasure.ts";
import { EntrySchema } from "../../src/gen/converge/context/v1/context_pb.ts";
import { until } from "../support/until.ts";

test.each([0, 150])(
  "contents that go %i ticks after their erasure leave the window and the memory",
  async (late) => {
    const answer = new Uint8Array(1000);
    const contentHash = answer.subarray(0, 32);
    const stored = create(EntrySchema, { sequence: 1n, contentHash, payload: Buffer.from("private") });
    const erased = { checksum: answer.subarray(32, 40), retryHash: answer.subarray(40, 56) };
    const tombstone = create(EntrySchema, { sequence: 1n, contentHash, erased });
    const record = create(EntrySchema, {
      sequence: 2n,
      payload: Buffer.from('{"from":1,"to":1}'),
      metadata: { [erasesMetadataName]: "1 1" },
    });
    let ticks = 0;
    const feed = new Feed(
      {
        async *get() {
          yield ticks > late ? tombstone : stored;
        },
        async *watch(signal) {
          yield { kind: "caught-up", latestSequence: 1n };
          yield { kind: "entry", entry: ledgerEntry(record, "c") };
          await pause(1e9, signal);
        },
        explain: String,
      },
      { key: "", search: "" },
    );
    const stop = new AbortController();
    feed.follow(stop.signal, () => ++ticks > 0, 1);
    const shown = await until("it is shown as erased", () =>
      feed.state.value.entries.find((entry) => entry.erased),
    ).finally(() => stop.abort());
    expect(shown).toEqual(tombstone);
    for (const bytes of [shown.contentHash, shown.erased?.checksum, shown.erased?.retryHash])
      expect(bytes?.buffer).not.toBe(answer.buffer);
  },
);
