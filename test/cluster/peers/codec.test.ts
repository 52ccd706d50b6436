import { create, type DescMessage, fromBinary, toBinary } from "@bufbuild/protobuf";
import { describe, expect, test } from "bun:test";
import { groupItem, groupOpen } from "../../../src/cluster/peers/group-news.ts";
import { LedgerError } from "../../../src/core/errors.ts";
import { limits } from "../../../src/core/limits.ts";
import {
  callNumber,
  readAnswer,
  readError,
  readRequest,
  streamNumber,
  writeAnswer,
  writeError,
  writeRequest,
} from "../../../src/cluster/peers/codec.ts";
import type { PeerCallKind } from "../../../src/cluster/peers/messages.ts";
import { decode, encode } from "../../../src/cluster/peers/wire.ts";
import vectors from "../../vectors/peer-messages.json" with { type: "json" };
import { messageSchema, numbersOf } from "./peer-proto.ts";
import { hash, id, sampleAnswers, sampleNews, sampleRequests } from "./sample-messages.ts";

const schemas: Readonly<Record<PeerCallKind, readonly [request: DescMessage, answer: DescMessage]>> = {
  replicate: [messageSchema("ReplicateRequest"), messageSchema("ReplicateAnswer")],
  prepare: [messageSchema("PrepareRequest"), messageSchema("PrepareAnswer")],
  adopt: [messageSchema("AdoptRequest"), messageSchema("ReplicateResult")],
  nodes: [messageSchema("NodesRequest"), messageSchema("NodesAnswer")],
  rows: [messageSchema("RowsRequest"), messageSchema("RowsAnswer")],
  holding: [messageSchema("HoldingRequest"), messageSchema("HoldingAnswer")],
  digest: [messageSchema("DigestRequest"), messageSchema("DigestAnswer")],
  buckets: [messageSchema("BucketsRequest"), messageSchema("BucketsAnswer")],
  offer: [messageSchema("OfferRequest"), messageSchema("OfferAnswer")],
  holders: [messageSchema("HoldersRequest"), messageSchema("ReplicateResult")],
  nudge: [messageSchema("NudgeRequest"), messageSchema("NudgeAnswer")],
  forks: [messageSchema("ForksRequest"), messageSchema("ForksAnswer")],
  forward: [messageSchema("ForwardRequest"), messageSchema("ForwardAnswer")],
  announce: [messageSchema("AnnounceRequest"), messageSchema("AnnounceAnswer")],
  broadcast: [messageSchema("BroadcastRequest"), messageSchema("BroadcastAnswer")],
  group: [messageSchema("GroupRequest"), messageSchema("GroupAnswer")],
  watchers: [messageSchema("WatchersRequest"), messageSchema("WatchersAnswer")],
  relay: [messageSchema("RelayRequest"), messageSchema("RelayAnswer")],
  claim: [messageSchema("ClaimRequest"), messageSchema("ClaimAnswer")],
  set: [messageSchema("SetRequest"), messageSchema("SetAnswer")],
};
const kinds = Object.keys(schemas) as PeerCallKind[];

/** What protobuf-es makes of `bytes`, which must be nothing but fields that it knows. */
function again(schema: DescMessage, bytes: Uint8Array): Uint8Array {
  const message = fromBinary(schema, bytes);
  expect(message.$unknown).toBeUndefined();
  return toBinary(schema, message);
}

describe.each(kinds)("%s", (kind) => {
  test("requests are the same after they have travelled, also as protobuf-es writes them", () => {
    for (const request of sampleRequests[kind]) {
      const bytes = writeRequest(kind, request as never);
      expect(readRequest(kind, bytes) as unknown).toEqual(request);
      expect(readRequest(kind, again(schemas[kind][0], bytes)) as unknown).toEqual(request);
    }
  });

  test("answers are the same after they have travelled, also as protobuf-es writes them", () => {
    for (const answer of sampleAnswers[kind]) {
      const bytes = writeAnswer(kind, answer as never);
      expect(readAnswer(kind, bytes) as unknown).toEqual(answer);
      expect(readAnswer(kind, again(schemas[kind][1], bytes)) as unknown).toEqual(answer);
    }
  });

  test("fields of later versions are passed over", () => {
    // Fields 900 to 902: a number of 64 bits, bytes, and a double.
    const more = Uint8Array.from([
      ...[0xa0, 0x38, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0x01],
      ...[0xaa, 0x38, 2, 1, 2, 0xb1, 0x38, 1, 2, 3, 4, 5, 6, 7, 8],
    ]);
    for (const answer of sampleAnswers[kind]) {
      const bytes = Buffer.concat([more, writeAnswer(kind, answer as never), more]);
      expect(readAnswer(kind, new Uint8Array(bytes)) as unknown).toEqual(answer);
    }
  });
});

describe("bytes of the released versions", () => {
  const bytesOf = (digits: string): Uint8Array => new Uint8Array(Buffer.from(digits, "hex"));

  test.each(kinds)("%s are read, and written again as they were", (kind) => {
    for (const [index, digits] of vectors.requests[kind].entries()) {
      const request = readRequest(kind, bytesOf(digits));
      expect(request as unknown).toEqual(shortened(sampleRequests[kind][index]));
      expect(writeRequest(kind, request)).toEqual(bytesOf(digits));
    }
    for (const [index, digits] of vectors.answers[kind].entries()) {
      const answer = readAnswer(kind, bytesOf(digits));
      expect(answer as unknown).toEqual(shortened(sampleAnswers[kind][index]));
      expect(writeAnswer(kind, answer)).toEqual(bytesOf(digits));
    }
  });

  test("of streams of groups, and errors, likewise", () => {
    expect(decode(groupOpen, bytesOf(vectors.open))).toEqual({ session: 2 ** 48 });
    expect(encode(groupOpen, { session: 2 ** 48 })).toEqual(bytesOf(vectors.open));
    const news = decode(groupItem, bytesOf(vectors.news));
    expect(news as unknown).toEqual(shortened(sampleNews));
    expect(encode(groupItem, news)).toEqual(bytesOf(vectors.news));
    const error = readError(bytesOf(vectors.error));
    expect(error).toMatchObject({ code: "OUT_OF_RANGE", facts: { value: -1.5, limit: 2n ** 70n } });
    expect(writeError(error)).toEqual(bytesOf(vectors.error));
  });

  /** The vectors have the first 200 of more than 1024 bytes. */
  function shortened(value: unknown): unknown {
    if (value instanceof Uint8Array) return value.length > 1024 ? value.slice(0, 200) : value;
    if (Array.isArray(value)) return value.map(shortened);
    if (typeof value !== "object" || value === null) return value;
    return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, shortened(one)]));
  }
});

describe("a stream of groups", () => {
  test("brings the same news, also as protobuf-es writes them", () => {
    const bytes = encode(groupItem, sampleNews);
    expect(decode(groupItem, bytes)).toEqual(sampleNews);
    expect(decode(groupItem, again(messageSchema("GroupItem"), bytes))).toEqual(sampleNews);
    expect(decode(groupItem, encode(groupItem, []))).toEqual([]);
  });

  const sent = (news: Record<string, unknown>[]): Uint8Array =>
    toBinary(messageSchema("GroupItem"), create(messageSchema("GroupItem"), { news }));

  test("passes over news of kinds that it does not know", () => {
    const member = { memberId: "m", nodeId: new Uint8Array(16) };
    const bytes = sent([
      { contextId: "c" },
      // A change of kind 0.
      { contextId: "c", news: { case: "change", value: { member } } },
      { contextId: "c", news: { case: "moved", value: {} } },
    ]);
    expect(decode(groupItem, bytes)).toEqual([{ kind: "moved", contextId: "c" }]);
  });

  test("refuses news of no group, and a change of nobody", () => {
    const refused = expect.objectContaining({ code: "INVALID_ARGUMENT" }) as Error;
    const ofNoGroup = sent([{ news: { case: "moved", value: {} } }]);
    expect(() => decode(groupItem, ofNoGroup)).toThrow(refused);
    const ofNobody = sent([{ contextId: "c", news: { case: "change", value: {} } }]);
    expect(() => decode(groupItem, ofNobody)).toThrow(refused);
  });
});

test("calls and streams have the numbers of the proto", () => {
  const numbers = kinds.map((kind) => [kind.toUpperCase(), callNumber(kind)]);
  expect(numbersOf("CallKind")).toMatchObject(Object.fromEntries(numbers));
  for (const kind of ["watch", "snapshot", "group", "relay"] as const)
    expect(numbersOf("StreamKind")[kind.toUpperCase()]).toBe(streamNumber(kind));
});

describe("readRequest() refuses", () => {
  const c = "c";
  const ofNode = (length: number): Uint8Array => new Uint8Array(length);
  const rootAfter = hash(1);
  const member = (init: Record<string, unknown>): Record<string, unknown> => ({
    items: [{ contextId: c, joins: [{ memberId: "m", nodeId: ofNode(16), ...init }] }],
  });
  const pairs = (count: number): Record<string, string> =>
    Object.fromEntries(Array.from({ length: count }, (_, index) => [`${index}`, ""]));

  test.each<[string, PeerCallKind, Record<string, unknown> | Uint8Array, string]>([
    ["a context without a name", "holding", {}, "context_id"],
    ["a context with a control character", "holding", { contextId: "a\nb" }, "context_id"],
    ["a long context id", "holding", { contextId: "x".repeat(1025) }, "context_id"],
    ["text that is no UTF-8", "holding", Uint8Array.of(0x0a, 1, 0xff), "context_id"],
    [
      "an epoch with a short node id",
      "prepare",
      { contextId: c, epoch: { counter: 1n, nodeId: ofNode(15) } },
      "epoch.node_id",
    ],
    ["an epoch without a node", "prepare", { contextId: c, epoch: { counter: 1n } }, "epoch.node_id"],
    ["a node without a counter", "prepare", { contextId: c, epoch: { nodeId: ofNode(16) } }, "epoch.node_id"],
    ["a holder of 17 bytes", "prepare", { contextId: c, holders: [ofNode(17)] }, "holders"],
    ["an empty holder", "prepare", { contextId: c, holders: [ofNode(0)] }, "holders"],
    [
      "too many holders",
      "prepare",
      { contextId: c, holders: new Array(limits.holdersMax + 1).fill(ofNode(16)) },
      "holders",
    ],
    ["no target", "adopt", { contextId: c }, "target"],
    ["a target without a root", "adopt", { contextId: c, target: {} }, "target.root"],
    ["no position", "holders", { contextId: c }, "position"],
    ["a short root", "replicate", { items: [{ contextId: c, rootAfter: ofNode(31) }] }, "items.root_after"],
    ["no root", "replicate", { items: [{ contextId: c }] }, "items.root_after"],
    [
      "a row without a hash",
      "replicate",
      { items: [{ contextId: c, rootAfter, rows: [{ wire: hash(1) }] }] },
      "items.rows.content_hash",
    ],
    [
      "a row without an entry",
      "replicate",
      { items: [{ contextId: c, rootAfter, rows: [{ contentHash: hash(1) }] }] },
      "items.rows.wire",
    ],
    ["8,193 items", "replicate", { items: new Array(8193).fill({ contextId: c, rootAfter }) }, "items"],
    [
      "an offer without sequences",
      "offer",
      { contextId: c, rows: [{ contentHash: hash(1), wire: hash(1) }] },
      "rows.sequence",
    ],
    ["4,097 runs", "nodes", { contextId: c, runs: new Array(4097).fill({}) }, "runs"],
    ["a run of too many nodes", "nodes", { contextId: c, runs: [{ count: 65_537 }] }, "runs.count"],
    ["a digest without a sum", "digest", {}, "all"],
    ["a digest with half a bucket", "digest", { all: hash(1), buckets: hash(1) }, "buckets"],
    ["257 buckets", "buckets", { buckets: ofNode(257) }, "buckets"],
    ["a page of 4,097 contexts", "buckets", { limit: 4097 }, "limit"],
    ["half a fingerprint of a fork", "forks", { contextId: c, known: ofNode(12) }, "known"],
    [
      "more hashes than a fork has entries",
      "forks",
      { contextId: c, forks: [{ hashes: hash(1) }] },
      "forks.hashes",
    ],
    ["a call without a method", "forward", {}, "method"],
    ["256 hops", "forward", { hops: 256, method: "get" }, "hops"],
    ["a message without an id", "broadcast", { contextId: c, message: {} }, "message.id"],
    ["a broadcast of nothing", "broadcast", { contextId: c }, "message"],
    [
      "a payload over 64 KiB",
      "broadcast",
      { contextId: c, message: { id: ofNode(16), payload: ofNode(65_537) } },
      "message.payload",
    ],
    ["a member without an id", "announce", member({ memberId: "" }), "items.joins.member_id"],
    ["a member without a node", "announce", member({ nodeId: ofNode(0) }), "items.joins.node_id"],
    [
      "a member that says too much",
      "announce",
      member({ metadata: { a: "x".repeat(4096) } }),
      "items.joins.metadata",
    ],
    ["17 pairs of metadata", "announce", member({ metadata: pairs(17) }), "items.joins.metadata"],
    [
      "a second of too many nanoseconds",
      "announce",
      member({ joinedAt: { nanoseconds: 1_000_000_000 } }),
      "items.joins.joined_at_ns.nanoseconds",
    ],
    ["65 groups", "announce", { items: new Array(65).fill({ contextId: c }) }, "items"],
    ["a call of nobody", "relay", { to: ofNode(16) }, "from"],
    ["a call to nobody", "relay", { from: ofNode(16) }, "to"],
    ["a claim of no known stage", "claim", { stage: 9, run: { id: ofNode(8) } }, "stage"],
    ["a claim of no run", "claim", { stage: 1 }, "run"],
    ["a sequence above 2^53", "rows", { contextId: c, after: 2n ** 53n }, "after"],
    ["a varint without end", "rows", new Uint8Array(12).fill(0xff), "tag"],
    ["field number 0", "rows", Uint8Array.of(0, 0), "tag"],
    ["a group without end", "rows", Uint8Array.of(0x7b), "field 15"],
    ["text where a number belongs", "rows", Uint8Array.of(0x12, 1, 49), "after"],
    ["a field that is longer than the message", "holding", Uint8Array.of(0x0a, 5, 65), "context_id"],
  ])("%s", (_, kind, sent, at) => {
    const schema = schemas[kind][0];
    const bytes = sent instanceof Uint8Array ? sent : toBinary(schema, create(schema, sent));
    expect(() => readRequest(kind, bytes)).toThrow(
      expect.objectContaining({
        code: "INVALID_ARGUMENT",
        facts: expect.objectContaining({ reason: "PEER_MESSAGE_INVALID", field: at }),
      }) as Error,
    );
  });
});

test("readRequest() counts the rows of all items together", () => {
  const row = { contentHash: hash(1), wire: Uint8Array.of(1) };
  const rows = Array.from({ length: 40_000 }, () => row);
  const item = {
    ...{ contextId: "c", epoch: { counter: 0, nodeId: "" }, holders: [id("a")] },
    ...{ after: 0, rootAfter: hash(0), rows, committed: 0 },
  };
  expect(readRequest("replicate", writeRequest("replicate", { items: [item] })).items[0]?.rows).toHaveLength(
    40_000,
  );
  expect(() => readRequest("replicate", writeRequest("replicate", { items: [item, item] }))).toThrow("rows");
});

test("readAnswer() refuses an answer that is none as a mistake of the other node", () => {
  expect(() => readAnswer("adopt", new Uint8Array(0))).toThrow(
    expect.objectContaining({
      code: "INTERNAL",
      facts: expect.objectContaining({ reason: "PEER_ANSWER_INVALID", field: "result" }),
    }) as Error,
  );
});

describe("errors", () => {
  test.each<[string, LedgerError]>([
    ["without facts", new LedgerError("ABORTED", "no", { reason: "R" })],
    [
      "with all facts",
      new LedgerError("OUT_OF_RANGE", "too far", {
        ...{ reason: "SEQUENCE_ABOVE_HEAD", field: "from", value: -1.5, limit: 2n ** 70n },
        ...{ remedy: "start lower", sequence: 0, retryAfterMs: 0 },
      }),
    ],
    [
      "with text",
      new LedgerError("DATA_LOSS", "ü", {
        reason: "R",
        value: "",
        limit: -(2n ** 63n),
        sequence: 2 ** 53 - 1,
      }),
    ],
  ])("%s are the same after they have travelled", (_, error) => {
    const read = readError(writeError(error));
    expect([read.code, read.message, read.facts]).toEqual([error.code, error.message, error.facts]);
    const { $unknown } = fromBinary(messageSchema("PeerError"), writeError(error));
    expect($unknown).toBeUndefined();
  });

  test("have every code", () => {
    const codes = [
      ...(["CANCELLED", "INVALID_ARGUMENT", "DEADLINE_EXCEEDED", "NOT_FOUND", "ALREADY_EXISTS"] as const),
      ...(["RESOURCE_EXHAUSTED", "FAILED_PRECONDITION", "ABORTED", "OUT_OF_RANGE"] as const),
      ...(["UNIMPLEMENTED", "INTERNAL", "UNAVAILABLE", "DATA_LOSS"] as const),
    ];
    const travelled = codes.map(
      (code) => readError(writeError(new LedgerError(code, "x", { reason: "R" }))).code,
    );
    expect(travelled).toEqual(codes);
  });

  test("are cut when they are long", () => {
    const long = "ü\ud800".repeat(10_000);
    const bytes = writeError(new LedgerError("INTERNAL", long, { reason: "R", value: long, remedy: long }));
    expect(bytes.length).toBeLessThan(13_000);
    expect(readError(bytes).facts.reason).toBe("R");
  });

  test("that nobody can read become one that says so", () => {
    expect(readError(Uint8Array.of(0xff))).toMatchObject({
      code: "INTERNAL",
      facts: { reason: "PEER_ANSWER_INVALID" },
    });
    expect(
      readError(
        toBinary(messageSchema("PeerError"), create(messageSchema("PeerError"), { code: 99, reason: "NEW" })),
      ),
    ).toMatchObject({
      code: "INTERNAL",
      facts: { reason: "NEW" },
    });
  });
});
