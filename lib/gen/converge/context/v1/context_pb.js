// The five operations of a ledger. Names and numbers are those of the first implementation of
// Converge Ledger: a client compiled against it works unchanged. Fields added since have new
// numbers, and leaving them unset gives the old behaviour.
import { enumDesc, fileDesc, messageDesc, serviceDesc } from "@bufbuild/protobuf/codegenv2";
/**
 * Describes the file converge/context/v1/context.proto.
 */
export const file_converge_context_v1_context = /*@__PURE__*/ fileDesc("CiFjb252ZXJnZS9jb250ZXh0L3YxL2NvbnRleHQucHJvdG8SE2NvbnZlcmdlLmNvbnRleHQudjEinAIKBUVudHJ5EgoKAmlkGAEgASgJEgsKA2tleRgCIAEoCRIPCgdwYXlsb2FkGAMgASgMEhAKCHNlcXVlbmNlGAQgASgEEhYKDmFwcGVuZGVkX2F0X25zGAUgASgEEjoKCG1ldGFkYXRhGAYgAygLMiguY29udmVyZ2UuY29udGV4dC52MS5FbnRyeS5NZXRhZGF0YUVudHJ5Eg8KB2xhbXBvcnQYByABKAQSFAoMY29udGVudF9oYXNoGAggASgMEisKBmVyYXNlZBgJIAEoCzIbLmNvbnZlcmdlLmNvbnRleHQudjEuRXJhc2VkGi8KDU1ldGFkYXRhRW50cnkSCwoDa2V5GAEgASgJEg0KBXZhbHVlGAIgASgJOgI4ASJ5CgZFcmFzZWQSFAoMZXJhc2VkX2F0X25zGAEgASgEEgoKAmJ5GAIgASgJEg4KBnJlYXNvbhgDIAEoCRIXCg9yZWNvcmRfc2VxdWVuY2UYBCABKAQSEgoKcmV0cnlfaGFzaBgFIAEoDBIQCghjaGVja3N1bRgGIAEoDCKMAgoNQXBwZW5kUmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEgsKA2tleRgCIAEoCRIPCgdwYXlsb2FkGAMgASgMEkIKCG1ldGFkYXRhGAQgAygLMjAuY29udmVyZ2UuY29udGV4dC52MS5BcHBlbmRSZXF1ZXN0Lk1ldGFkYXRhRW50cnkSGAoQcmVjZWl2ZWRfbGFtcG9ydBgFIAEoBBIXCg9pZGVtcG90ZW5jeV9rZXkYBiABKAkSDQoFcHJvb2YYByABKAgSEgoKbWluX2NvcGllcxgIIAEoDRovCg1NZXRhZGF0YUVudHJ5EgsKA2tleRgBIAEoCRINCgV2YWx1ZRgCIAEoCToCOAEitwEKDkFwcGVuZFJlc3BvbnNlEikKBWVudHJ5GAEgASgLMhouY29udmVyZ2UuY29udGV4dC52MS5FbnRyeRIRCglkdXBsaWNhdGUYAiABKAgSMwoKZHVyYWJpbGl0eRgDIAEoCzIfLmNvbnZlcmdlLmNvbnRleHQudjEuRHVyYWJpbGl0eRIyCgVwcm9vZhgEIAEoCzIjLmNvbnZlcmdlLmNvbnRleHQudjEuSW5jbHVzaW9uUHJvb2YiLQoKRHVyYWJpbGl0eRIOCgZjb3BpZXMYASABKA0SDwoHaG9sZGVycxgCIAEoDSJVCg5JbmNsdXNpb25Qcm9vZhISCgpsZWFmX2luZGV4GAEgASgEEhEKCXRyZWVfc2l6ZRgCIAEoBBIMCgRyb290GAMgASgMEg4KBmhhc2hlcxgEIAMoDCLrAQoKR2V0UmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEgsKA2tleRgCIAEoCRIWCg5hZnRlcl9zZXF1ZW5jZRgDIAEoBBINCgVsaW1pdBgEIAEoDRIRCgltYXhfYnl0ZXMYBSABKA0SFAoMbWluX3NlcXVlbmNlGAYgASgEEhQKDHJlc3VtZV90b2tlbhgHIAEoDBInCgRyZWFkGAggASgOMhkuY29udmVyZ2UuY29udGV4dC52MS5SZWFkEhQKDG5ld2VzdF9maXJzdBgJIAEoCBIXCg9iZWZvcmVfc2VxdWVuY2UYCiABKAQijQEKC0dldFJlc3BvbnNlEisKB2VudHJpZXMYASADKAsyGi5jb252ZXJnZS5jb250ZXh0LnYxLkVudHJ5EhcKD2xhdGVzdF9zZXF1ZW5jZRgCIAEoBBIMCgRtb3JlGAMgASgIEhQKDHJlc3VtZV90b2tlbhgEIAEoDBIUCgxuZXdlc3RfZmlyc3QYBSABKAgiJQoPU25hcHNob3RSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkibwoQU25hcHNob3RSZXNwb25zZRIQCghzbmFwc2hvdBgBIAEoDBIQCghzZXF1ZW5jZRgCIAEoBBI3CghtZXRhZGF0YRgDIAEoCzIlLmNvbnZlcmdlLmNvbnRleHQudjEuU25hcHNob3RNZXRhZGF0YSJwChBTbmFwc2hvdE1ldGFkYXRhEhUKDWNyZWF0ZWRfYXRfbnMYASABKAQSEwoLZW50cnlfY291bnQYAiABKAQSDwoHdmVyc2lvbhgDIAEoDRIMCgRyb290GAQgASgMEhEKCXNlZWRfcm9vdBgFIAEoDCJ8CgtMb2FkUmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEhAKCHNuYXBzaG90GAIgASgMEhYKDmZhaWxfaWZfZXhpc3RzGAMgASgIEhUKDWV4cGVjdGVkX3Jvb3QYBCABKAkSGAoQYWxsb3dfdW52ZXJpZmllZBgFIAEoCCKCAQoMTG9hZFJlc3BvbnNlEhgKEGVudHJpZXNfcmVzdG9yZWQYASABKAQSFwoPbGF0ZXN0X3NlcXVlbmNlGAIgASgEEhUKDWVudHJpZXNfYWRkZWQYAyABKAQSEgoKdW52ZXJpZmllZBgEIAEoCBIUCgxyZXN1bWVfdG9rZW4YBSABKAwimgEKDFdhdGNoUmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEgsKA2tleRgCIAEoCRIVCg1mcm9tX3NlcXVlbmNlGAMgASgEEhQKDHJlc3VtZV90b2tlbhgEIAEoDBIUCgxoZWFydGJlYXRfbXMYBSABKA0SDgoGcHJvb2ZzGAYgASgIEhYKDmNvbnRyb2xfZXZlbnRzGAcgASgIIvMCCgpXYXRjaEV2ZW50EikKBWVudHJ5GAEgASgLMhouY29udmVyZ2UuY29udGV4dC52MS5FbnRyeRIzCgloZWFydGJlYXQYAiABKAsyHi5jb252ZXJnZS5jb250ZXh0LnYxLkhlYXJ0YmVhdEgAEjIKCWNhdWdodF91cBgDIAEoCzIdLmNvbnZlcmdlLmNvbnRleHQudjEuQ2F1Z2h0VXBIABInCgNnYXAYBCABKAsyGC5jb252ZXJnZS5jb250ZXh0LnYxLkdhcEgAEisKBXJlc2V0GAUgASgLMhouY29udmVyZ2UuY29udGV4dC52MS5SZXNldEgAEjEKCGZyb250aWVyGAYgASgLMh0uY29udmVyZ2UuY29udGV4dC52MS5Gcm9udGllckgAEi8KB3NraXBwZWQYByABKAsyHC5jb252ZXJnZS5jb250ZXh0LnYxLlNraXBwZWRIABIMCgRyb290GAggASgMQgkKB2NvbnRyb2wiKgoIRnJvbnRpZXISDAoEc2l6ZRgBIAEoBBIQCghzdWJ0cmVlcxgCIAMoDCJACgdTa2lwcGVkEhYKDmNvbnRlbnRfaGFzaGVzGAEgASgMEg8KB3Rocm91Z2gYAiABKAQSDAoEcm9vdBgDIAEoDCIkCglIZWFydGJlYXQSFwoPbGF0ZXN0X3NlcXVlbmNlGAEgASgEIiMKCENhdWdodFVwEhcKD2xhdGVzdF9zZXF1ZW5jZRgBIAEoBCIcCgNHYXASFQoNbmV4dF9zZXF1ZW5jZRgBIAEoBCIZCgVSZXNldBIQCghzZXF1ZW5jZRgBIAEoBCo5CgRSZWFkEhQKEFJFQURfVU5TUEVDSUZJRUQQABINCglSRUFEX0hPTUUQARIMCghSRUFEX0FOWRACMqwDCg5Db250ZXh0U2VydmljZRJRCgZBcHBlbmQSIi5jb252ZXJnZS5jb250ZXh0LnYxLkFwcGVuZFJlcXVlc3QaIy5jb252ZXJnZS5jb250ZXh0LnYxLkFwcGVuZFJlc3BvbnNlEk0KA0dldBIfLmNvbnZlcmdlLmNvbnRleHQudjEuR2V0UmVxdWVzdBogLmNvbnZlcmdlLmNvbnRleHQudjEuR2V0UmVzcG9uc2UiA5ACARJcCghTbmFwc2hvdBIkLmNvbnZlcmdlLmNvbnRleHQudjEuU25hcHNob3RSZXF1ZXN0GiUuY29udmVyZ2UuY29udGV4dC52MS5TbmFwc2hvdFJlc3BvbnNlIgOQAgESSwoETG9hZBIgLmNvbnZlcmdlLmNvbnRleHQudjEuTG9hZFJlcXVlc3QaIS5jb252ZXJnZS5jb250ZXh0LnYxLkxvYWRSZXNwb25zZRJNCgVXYXRjaBIhLmNvbnZlcmdlLmNvbnRleHQudjEuV2F0Y2hSZXF1ZXN0Gh8uY29udmVyZ2UuY29udGV4dC52MS5XYXRjaEV2ZW50MAFiBnByb3RvMw");
/**
 * Describes the message converge.context.v1.Entry.
 * Use `create(EntrySchema)` to create a new message.
 */
export const EntrySchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 0);
/**
 * Describes the message converge.context.v1.Erased.
 * Use `create(ErasedSchema)` to create a new message.
 */
export const ErasedSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 1);
/**
 * Describes the message converge.context.v1.AppendRequest.
 * Use `create(AppendRequestSchema)` to create a new message.
 */
export const AppendRequestSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 2);
/**
 * Describes the message converge.context.v1.AppendResponse.
 * Use `create(AppendResponseSchema)` to create a new message.
 */
export const AppendResponseSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 3);
/**
 * Describes the message converge.context.v1.Durability.
 * Use `create(DurabilitySchema)` to create a new message.
 */
export const DurabilitySchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 4);
/**
 * Describes the message converge.context.v1.InclusionProof.
 * Use `create(InclusionProofSchema)` to create a new message.
 */
export const InclusionProofSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 5);
/**
 * Describes the message converge.context.v1.GetRequest.
 * Use `create(GetRequestSchema)` to create a new message.
 */
export const GetRequestSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 6);
/**
 * Describes the message converge.context.v1.GetResponse.
 * Use `create(GetResponseSchema)` to create a new message.
 */
export const GetResponseSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 7);
/**
 * Describes the message converge.context.v1.SnapshotRequest.
 * Use `create(SnapshotRequestSchema)` to create a new message.
 */
export const SnapshotRequestSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 8);
/**
 * Describes the message converge.context.v1.SnapshotResponse.
 * Use `create(SnapshotResponseSchema)` to create a new message.
 */
export const SnapshotResponseSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 9);
/**
 * Describes the message converge.context.v1.SnapshotMetadata.
 * Use `create(SnapshotMetadataSchema)` to create a new message.
 */
export const SnapshotMetadataSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 10);
/**
 * Describes the message converge.context.v1.LoadRequest.
 * Use `create(LoadRequestSchema)` to create a new message.
 */
export const LoadRequestSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 11);
/**
 * Describes the message converge.context.v1.LoadResponse.
 * Use `create(LoadResponseSchema)` to create a new message.
 */
export const LoadResponseSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 12);
/**
 * Describes the message converge.context.v1.WatchRequest.
 * Use `create(WatchRequestSchema)` to create a new message.
 */
export const WatchRequestSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 13);
/**
 * Describes the message converge.context.v1.WatchEvent.
 * Use `create(WatchEventSchema)` to create a new message.
 */
export const WatchEventSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 14);
/**
 * Describes the message converge.context.v1.Frontier.
 * Use `create(FrontierSchema)` to create a new message.
 */
export const FrontierSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 15);
/**
 * Describes the message converge.context.v1.Skipped.
 * Use `create(SkippedSchema)` to create a new message.
 */
export const SkippedSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 16);
/**
 * Describes the message converge.context.v1.Heartbeat.
 * Use `create(HeartbeatSchema)` to create a new message.
 */
export const HeartbeatSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 17);
/**
 * Describes the message converge.context.v1.CaughtUp.
 * Use `create(CaughtUpSchema)` to create a new message.
 */
export const CaughtUpSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 18);
/**
 * Describes the message converge.context.v1.Gap.
 * Use `create(GapSchema)` to create a new message.
 */
export const GapSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 19);
/**
 * Describes the message converge.context.v1.Reset.
 * Use `create(ResetSchema)` to create a new message.
 */
export const ResetSchema = /*@__PURE__*/ messageDesc(file_converge_context_v1_context, 20);
/**
 * Which replica of a context may answer.
 *
 * @generated from enum converge.context.v1.Read
 */
export var Read;
(function (Read) {
    /**
     * The same as READ_HOME.
     *
     * @generated from enum value: READ_UNSPECIFIED = 0;
     */
    Read[Read["UNSPECIFIED"] = 0] = "UNSPECIFIED";
    /**
     * The leader of the context, which has everything that was acknowledged. If no node reaches it, any replica answers.
     *
     * @generated from enum value: READ_HOME = 1;
     */
    Read[Read["HOME"] = 1] = "HOME";
    /**
     * Any replica, which may not have the newest entries yet.
     *
     * @generated from enum value: READ_ANY = 2;
     */
    Read[Read["ANY"] = 2] = "ANY";
})(Read || (Read = {}));
/**
 * Describes the enum converge.context.v1.Read.
 */
export const ReadSchema = /*@__PURE__*/ enumDesc(file_converge_context_v1_context, 0);
/**
 * Append-only contexts: add entries, read them back, copy them, watch them live.
 *
 * Errors carry google.rpc.ErrorInfo (domain "converge-ledger", a reason, and metadata naming
 * field, value, limit and remedy where they apply) and, for bad input, google.rpc.BadRequest.
 *
 * @generated from service converge.context.v1.ContextService
 */
export const ContextService = /*@__PURE__*/ serviceDesc(file_converge_context_v1_context, 0);
