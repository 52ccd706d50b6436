/**
 * What the package exports as `converge-ledger/services`: the service descriptors, message schemas and types of the API, for a
 * program's own Connect client.
 *
 * @module
 */

export * from "../gen/converge/context/v1/context_pb.ts";
export * from "../gen/converge/ledger/v1/access_pb.ts";
export * from "../gen/converge/ledger/v1/attributes_pb.ts";
export * from "../gen/converge/ledger/v1/backup_pb.ts";
export * from "../gen/converge/ledger/v1/causes_pb.ts";
export * from "../gen/converge/ledger/v1/cluster_pb.ts";
export * from "../gen/converge/ledger/v1/consumer_pb.ts";
export * from "../gen/converge/ledger/v1/conversations_pb.ts";
export * from "../gen/converge/ledger/v1/discovery_pb.ts";
export * from "../gen/converge/ledger/v1/erasure_pb.ts";
export * from "../gen/converge/ledger/v1/feedback_pb.ts";
export * from "../gen/converge/ledger/v1/inputs_pb.ts";
export * from "../gen/converge/ledger/v1/integrity_pb.ts";
export * from "../gen/converge/ledger/v1/latest_pb.ts";
export * from "../gen/converge/ledger/v1/ledger_pb.ts";
export * from "../gen/converge/ledger/v1/membership_pb.ts";
export * from "../gen/converge/ledger/v1/prices_pb.ts";
export * from "../gen/converge/ledger/v1/search_pb.ts";
export * from "../gen/converge/ledger/v1/usage_pb.ts";
export * from "../gen/google/rpc/error_details_pb.ts";
export * from "../gen/google/rpc/status_pb.ts";
