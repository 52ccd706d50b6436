// Destroying the contents of entries, while every proof stays valid.
import { fileDesc, messageDesc, serviceDesc } from "@bufbuild/protobuf/codegenv2";
/**
 * Describes the file converge/ledger/v1/erasure.proto.
 */
export const file_converge_ledger_v1_erasure = /*@__PURE__*/ fileDesc("CiBjb252ZXJnZS9sZWRnZXIvdjEvZXJhc3VyZS5wcm90bxISY29udmVyZ2UubGVkZ2VyLnYxIrIBCgxFcmFzZVJlcXVlc3QSEgoKY29udGV4dF9pZBgBIAEoCRIaCg1mcm9tX3NlcXVlbmNlGAIgASgESACIAQESGAoLdG9fc2VxdWVuY2UYAyABKARIAYgBARINCgV3aG9sZRgEIAEoCBIOCgZyZWFzb24YBSABKAkSFwoPaWRlbXBvdGVuY3lfa2V5GAYgASgJQhAKDl9mcm9tX3NlcXVlbmNlQg4KDF90b19zZXF1ZW5jZSLIAQoNRXJhc2VSZXNwb25zZRIVCg1mcm9tX3NlcXVlbmNlGAEgASgEEhMKC3RvX3NlcXVlbmNlGAIgASgEEhcKD3JlY29yZF9zZXF1ZW5jZRgDIAEoBBIRCglkdXBsaWNhdGUYBCABKAgSMAoHcGVuZGluZxgFIAMoCzIfLmNvbnZlcmdlLmxlZGdlci52MS5QZW5kaW5nTm9kZRItCghyZW1uYW50cxgGIAMoCzIbLmNvbnZlcmdlLmxlZGdlci52MS5SZW1uYW50IigKB1JlbW5hbnQSDQoFcGxhY2UYASABKAkSDgoGcmVtZWR5GAIgASgJIigKC1BlbmRpbmdOb2RlEgwKBG5vZGUYASABKAkSCwoDd2h5GAIgASgJIhAKDkNvbXBhY3RSZXF1ZXN0IjwKD0NvbXBhY3RSZXNwb25zZRIUCgxieXRlc19iZWZvcmUYASABKAQSEwoLYnl0ZXNfYWZ0ZXIYAiABKAQysgEKDkVyYXN1cmVTZXJ2aWNlEkwKBUVyYXNlEiAuY29udmVyZ2UubGVkZ2VyLnYxLkVyYXNlUmVxdWVzdBohLmNvbnZlcmdlLmxlZGdlci52MS5FcmFzZVJlc3BvbnNlElIKB0NvbXBhY3QSIi5jb252ZXJnZS5sZWRnZXIudjEuQ29tcGFjdFJlcXVlc3QaIy5jb252ZXJnZS5sZWRnZXIudjEuQ29tcGFjdFJlc3BvbnNlYgZwcm90bzM");
/**
 * Describes the message converge.ledger.v1.EraseRequest.
 * Use `create(EraseRequestSchema)` to create a new message.
 */
export const EraseRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_erasure, 0);
/**
 * Describes the message converge.ledger.v1.EraseResponse.
 * Use `create(EraseResponseSchema)` to create a new message.
 */
export const EraseResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_erasure, 1);
/**
 * Describes the message converge.ledger.v1.Remnant.
 * Use `create(RemnantSchema)` to create a new message.
 */
export const RemnantSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_erasure, 2);
/**
 * Describes the message converge.ledger.v1.PendingNode.
 * Use `create(PendingNodeSchema)` to create a new message.
 */
export const PendingNodeSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_erasure, 3);
/**
 * Describes the message converge.ledger.v1.CompactRequest.
 * Use `create(CompactRequestSchema)` to create a new message.
 */
export const CompactRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_erasure, 4);
/**
 * Describes the message converge.ledger.v1.CompactResponse.
 * Use `create(CompactResponseSchema)` to create a new message.
 */
export const CompactResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_erasure, 5);
/**
 * Errors are as described for converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.ErasureService
 */
export const ErasureService = /*@__PURE__*/ serviceDesc(file_converge_ledger_v1_erasure, 0);
