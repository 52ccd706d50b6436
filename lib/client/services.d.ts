/**
 * What the package exports as `converge-ledger/services`: the service descriptors, message schemas and types of the API, for a
 * program's own Connect client.
 *
 * @module
 */
export * from "../gen/converge/context/v1/context_pb.js";
export * from "../gen/converge/ledger/v1/access_pb.js";
export * from "../gen/converge/ledger/v1/attributes_pb.js";
export * from "../gen/converge/ledger/v1/backup_pb.js";
export * from "../gen/converge/ledger/v1/causes_pb.js";
export * from "../gen/converge/ledger/v1/cluster_pb.js";
export * from "../gen/converge/ledger/v1/consumer_pb.js";
export * from "../gen/converge/ledger/v1/conversations_pb.js";
export * from "../gen/converge/ledger/v1/discovery_pb.js";
export * from "../gen/converge/ledger/v1/erasure_pb.js";
export * from "../gen/converge/ledger/v1/feedback_pb.js";
export * from "../gen/converge/ledger/v1/inputs_pb.js";
export * from "../gen/converge/ledger/v1/integrity_pb.js";
export * from "../gen/converge/ledger/v1/latest_pb.js";
export * from "../gen/converge/ledger/v1/ledger_pb.js";
export * from "../gen/converge/ledger/v1/membership_pb.js";
export * from "../gen/converge/ledger/v1/prices_pb.js";
export * from "../gen/converge/ledger/v1/search_pb.js";
export * from "../gen/converge/ledger/v1/usage_pb.js";
export * from "../gen/google/rpc/error_details_pb.js";
export * from "../gen/google/rpc/status_pb.js";
