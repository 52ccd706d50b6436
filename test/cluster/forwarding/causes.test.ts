import { fromBinary } from "@bufbuild/protobuf";
import { expect, test } from "bun:test";
import { causesOf } from "../../../src/core/causes.ts";
import { causesMetadataName } from "../../../src/core/entry.ts";
import { refused } from "../../../src/core/reasons.ts";
import { forwardedAppend } from "../../../src/cluster/forwarding/calls.ts";
import { AppendRequestSchema } from "../../../src/gen/converge/context/v1/context_pb.ts";
import { entriesOf, factsOf, input } from "../../support/ledger-world.ts";
import { ClusterWorld } from "../support/cluster-world.ts";

const causes = [{ contextId: "facts", sequence: 7, contentHash: new Uint8Array(32).fill(7) }];
const own = { minCopies: 0 };

test("the leader stores the causes that another node has looked up", async () => {
  const world = new ClusterWorld({ nodes: 2, holders: 1 });
  await world.node(2).ledger.append("c", input({ causes }), own);
  await world.node(2).ledger.appendBatch("c", [input(), input({ causes })], own);
  expect((await entriesOf(world.node(1).local, "c")).map(causesOf)).toEqual([causes, [], causes]);
});

test("a leader of a released version refuses causes, and the caller is told to upgrade it", async () => {
  const body = forwardedAppend.question.encode({
    contextId: "c",
    given: input({ causes }),
    minCopies: 0,
    salt: false,
  });
  expect(Object.keys(fromBinary(AppendRequestSchema, body).metadata)).toEqual([causesMetadataName]);
  const world = new ClusterWorld({ nodes: 2, holders: 1 });
  world.node(1).local.append = () =>
    Promise.reject(refused("METADATA_NAME_RESERVED", "the name is reserved"));
  expect(await factsOf(world.node(2).ledger.append("c", input({ causes }), own))).toMatchObject({
    code: "FAILED_PRECONDITION",
    reason: "CAUSES_NEED_UPGRADE",
  });
});
