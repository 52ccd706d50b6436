import { expect, test } from "bun:test";
import { fromBinary, toBinary } from "@bufbuild/protobuf";
import { pageEncoderFor } from "../../../src/api/rpc/contexts/follow-messages.ts";
import { FollowContextsResponseSchema } from "../../../src/gen/converge/ledger/v1/ledger_pb.ts";
import type { FollowEvent } from "../../../src/record/ledger/order/follow-port.ts";
import { erase } from "../../erasure/erasing.ts";
import { append, ledgerWorld } from "../../support/ledger-world.ts";
import { caughtUp } from "../../support/order-reader.ts";

test("a binary page has the events of a page in JSON, without a message for each", async () => {
  const { ledger } = ledgerWorld();
  await append(ledger, "café", { payload: "x".repeat(20_000), metadata: [["by", "ann"]] });
  await append(ledger, "b", { payload: "" });
  await erase(ledger, "b");
  const entry = await append(ledger, "c");
  const events: FollowEvent[] = [
    ...(await caughtUp(ledger)).events,
    ...(await caughtUp(ledger, { key: "other" })).events,
    { news: { kind: "entry", contextId: "c", entry }, cursor: "" },
    {
      news: { kind: "entry", contextId: "c", entry: { ...entry, wire: Uint8Array.of(0x0a, 9) } },
      cursor: "z",
    },
  ];
  const pageAs = (type: string) => pageEncoderFor(new Headers({ "content-type": type }))(events);
  const [binary, json] = [pageAs("application/grpc"), pageAs("application/connect+json")];
  expect(binary.events).toEqual([]);
  expect(json.events.at(-1)?.event.case).toBe("failure");
  const sent = toBinary(FollowContextsResponseSchema, binary);
  expect(fromBinary(FollowContextsResponseSchema, sent)).toEqual(json);
});
