/**
 * The schemas of the messages that commands print. They are loaded when a command runs: help and completion do without them.
 *
 * @module
 */

import { createRegistry, type Message, toJson } from "@bufbuild/protobuf";
import { assert } from "../core/assert.ts";
import { file_converge_context_v1_context } from "../gen/converge/context/v1/context_pb.ts";
import { file_converge_ledger_v1_access } from "../gen/converge/ledger/v1/access_pb.ts";
import { file_converge_ledger_v1_cluster } from "../gen/converge/ledger/v1/cluster_pb.ts";
import {
  type Consumer,
  ConsumerLagSchema,
  file_converge_ledger_v1_consumer,
} from "../gen/converge/ledger/v1/consumer_pb.ts";
import { file_converge_ledger_v1_discovery } from "../gen/converge/ledger/v1/discovery_pb.ts";
import { file_converge_ledger_v1_erasure } from "../gen/converge/ledger/v1/erasure_pb.ts";
import { file_converge_ledger_v1_integrity } from "../gen/converge/ledger/v1/integrity_pb.ts";
import { file_converge_ledger_v1_ledger } from "../gen/converge/ledger/v1/ledger_pb.ts";
import { file_converge_ledger_v1_membership } from "../gen/converge/ledger/v1/membership_pb.ts";

export { create } from "@bufbuild/protobuf";
export { TokenState } from "../gen/converge/ledger/v1/access_pb.ts";
export { CopiesAgreement } from "../gen/converge/ledger/v1/cluster_pb.ts";
export {
  DiscoveryServiceJoinResponseSchema,
  GroupChangeKind,
} from "../gen/converge/ledger/v1/discovery_pb.ts";
export { LedgerService } from "../gen/converge/ledger/v1/ledger_pb.ts";
export {
  MemberChangeKind,
  MemberState,
  WatchMembersResponseSchema,
  WriteCopies,
} from "../gen/converge/ledger/v1/membership_pb.ts";

const registry = createRegistry(
  file_converge_context_v1_context,
  file_converge_ledger_v1_access,
  file_converge_ledger_v1_cluster,
  file_converge_ledger_v1_consumer,
  file_converge_ledger_v1_discovery,
  file_converge_ledger_v1_erasure,
  file_converge_ledger_v1_integrity,
  file_converge_ledger_v1_ledger,
  file_converge_ledger_v1_membership,
);

/** Returns a message as an object whose fields are as in JSON. */
export function jsonOf(message: Message): object {
  const schema = registry.getMessage(message.$typeName);
  assert(schema !== undefined, `${message.$typeName} is a message of a public service`);
  return toJson(schema, message) as object;
}

/** Returns a message as a line of JSON. */
export function jsonLine(message: Message): string {
  return `${JSON.stringify(jsonOf(message))}\n`;
}

/** Like {@link jsonLine}, but a lag has its zeros, as over plain HTTP: scripts wait for them. */
export function consumerJsonLine(consumer: Consumer): string {
  const lag = consumer.lag && toJson(ConsumerLagSchema, consumer.lag, { alwaysEmitImplicit: true });
  return `${JSON.stringify({ ...jsonOf(consumer), lag })}\n`;
}
