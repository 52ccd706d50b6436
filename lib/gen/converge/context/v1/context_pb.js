// The five operations of a ledger. Names and numbers are those of the first implementation of
// Converge Ledger: a client compiled against it works unchanged. Fields added since have new
// numbers, and leaving them unset gives the old behaviour.
import { enumDesc, fileDesc, messageDesc, serviceDesc } from "@bufbuild/protobuf/codegenv2";
/**
 * Describes the file converge/context/v1/context.proto.
 */
export const file_converge_context_v1_context = /*@__PURE__*/ fileDesc("CiFjb252ZXJnZS9jb250ZXh0L3YxL2NvbnRleHQucHJvdG8SE2NvbnZlcmdlLmNvbnRleHQudjEinAIKBUVudHJ5EgoKAmlkGAEgASgJEgsKA2tleRgCIAEoCRIPCgdwYXlsb2FkGAMgASgMEhAKCHNlcXVlbmNlGAQgASgEEhYKDmFwcGVuZGVkX2F0X25zGAUgASgEEjoKCG1ldGFkYXRhGAYgAygLMiguY29udmVyZ2UuY29udGV4dC52MS5FbnRyeS5NZXRhZGF0YUVudHJ5Eg8KB2xhbXBvcnQYByABKAQSFAoMY29udGVudF9oYXNoGAggASgMEisKBmVyYXNlZBgJIAEoCzIbLmNvbnZlcmdlLmNvbnRleHQudjEuRXJhc2VkGi8KDU1ldGFkYXRhRW50cnkSCwoDa2V5GAEgASgJEg0KBXZhbHVlGAIgASgJOgI4ASJ5CgZFcmFzZWQSFAoMZXJhc2VkX2F0X25zGAEgASgEEgoKAmJ5GAIgASgJEg4KBnJlYXNvbhgDIAEoCRIXCg9yZWNvcmRfc2VxdWVuY2UYBCABKAQSEgoKcmV0cnlfaGFzaBgFIAEoDBIQCghjaGVja3N1bRgGIAEoDCKaAgoNQXBwZW5kUmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEgsKA2tleRgCIAEoCRIPCgdwYXlsb2FkGAMgASgMEkIKCG1ldGFkYXRhGAQgAygLMjAuY29udmVyZ2UuY29udGV4dC52MS5BcHBlbmRSZXF1ZXN0Lk1ldGFkYXRhRW50cnkSGAoQcmVjZWl2ZWRfbGFtcG9ydBgFIAEoBBIXCg9pZGVtcG90ZW5jeV9rZXkYBiABKAkSDQoFcHJvb2YYByABKAgSEgoKbWluX2NvcGllcxgIIAEoDRIMCgRzYWx0GAkgASgIGi8KDU1ldGFkYXRhRW50cnkSCwoDa2V5GAEgASgJEg0KBXZhbHVlGAIgASgJOgI4ASK3AQoOQXBwZW5kUmVzcG9uc2USKQoFZW50cnkYASABKAsyGi5jb252ZXJnZS5jb250ZXh0LnYxLkVudHJ5EhEKCWR1cGxpY2F0ZRgCIAEoCBIzCgpkdXJhYmlsaXR5GAMgASgLMh8uY29udmVyZ2UuY29udGV4dC52MS5EdXJhYmlsaXR5EjIKBXByb29mGAQgASgLMiMuY29udmVyZ2UuY29udGV4dC52MS5JbmNsdXNpb25Qcm9vZiItCgpEdXJhYmlsaXR5Eg4KBmNvcGllcxgBIAEoDRIPCgdob2xkZXJzGAIgASgNIlUKDkluY2x1c2lvblByb29mEhIKCmxlYWZfaW5kZXgYASABKAQSEQoJdHJlZV9zaXplGAIgASgEEgwKBHJvb3QYAyABKAwSDgoGaGFzaGVzGAQgAygMIusBCgpHZXRSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkSCwoDa2V5GAIgASgJEhYKDmFmdGVyX3NlcXVlbmNlGAMgASgEEg0KBWxpbWl0GAQgASgNEhEKCW1heF9ieXRlcxgFIAEoDRIUCgxtaW5fc2VxdWVuY2UYBiABKAQSFAoMcmVzdW1lX3Rva2VuGAcgASgMEicKBHJlYWQYCCABKA4yGS5jb252ZXJnZS5jb250ZXh0LnYxLlJlYWQSFAoMbmV3ZXN0X2ZpcnN0GAkgASgIEhcKD2JlZm9yZV9zZXF1ZW5jZRgKIAEoBCKNAQoLR2V0UmVzcG9uc2USKwoHZW50cmllcxgBIAMoCzIaLmNvbnZlcmdlLmNvbnRleHQudjEuRW50cnkSFwoPbGF0ZXN0X3NlcXVlbmNlGAIgASgEEgwKBG1vcmUYAyABKAgSFAoMcmVzdW1lX3Rva2VuGAQgASgMEhQKDG5ld2VzdF9maXJzdBgFIAEoCCIlCg9TbmFwc2hvdFJlcXVlc3QSEgoKY29udGV4dF9pZBgBIAEoCSJvChBTbmFwc2hvdFJlc3BvbnNlEhAKCHNuYXBzaG90GAEgASgMEhAKCHNlcXVlbmNlGAIgASgEEjcKCG1ldGFkYXRhGAMgASgLMiUuY29udmVyZ2UuY29udGV4dC52MS5TbmFwc2hvdE1ldGFkYXRhInAKEFNuYXBzaG90TWV0YWRhdGESFQoNY3JlYXRlZF9hdF9ucxgBIAEoBBITCgtlbnRyeV9jb3VudBgCIAEoBBIPCgd2ZXJzaW9uGAMgASgNEgwKBHJvb3QYBCABKAwSEQoJc2VlZF9yb290GAUgASgMInwKC0xvYWRSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkSEAoIc25hcHNob3QYAiABKAwSFgoOZmFpbF9pZl9leGlzdHMYAyABKAgSFQoNZXhwZWN0ZWRfcm9vdBgEIAEoCRIYChBhbGxvd191bnZlcmlmaWVkGAUgASgIIoIBCgxMb2FkUmVzcG9uc2USGAoQZW50cmllc19yZXN0b3JlZBgBIAEoBBIXCg9sYXRlc3Rfc2VxdWVuY2UYAiABKAQSFQoNZW50cmllc19hZGRlZBgDIAEoBBISCgp1bnZlcmlmaWVkGAQgASgIEhQKDHJlc3VtZV90b2tlbhgFIAEoDCKaAQoMV2F0Y2hSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkSCwoDa2V5GAIgASgJEhUKDWZyb21fc2VxdWVuY2UYAyABKAQSFAoMcmVzdW1lX3Rva2VuGAQgASgMEhQKDGhlYXJ0YmVhdF9tcxgFIAEoDRIOCgZwcm9vZnMYBiABKAgSFgoOY29udHJvbF9ldmVudHMYByABKAgi8wIKCldhdGNoRXZlbnQSKQoFZW50cnkYASABKAsyGi5jb252ZXJnZS5jb250ZXh0LnYxLkVudHJ5EjMKCWhlYXJ0YmVhdBgCIAEoCzIeLmNvbnZlcmdlLmNvbnRleHQudjEuSGVhcnRiZWF0SAASMgoJY2F1Z2h0X3VwGAMgASgLMh0uY29udmVyZ2UuY29udGV4dC52MS5DYXVnaHRVcEgAEicKA2dhcBgEIAEoCzIYLmNvbnZlcmdlLmNvbnRleHQudjEuR2FwSAASKwoFcmVzZXQYBSABKAsyGi5jb252ZXJnZS5jb250ZXh0LnYxLlJlc2V0SAASMQoIZnJvbnRpZXIYBiABKAsyHS5jb252ZXJnZS5jb250ZXh0LnYxLkZyb250aWVySAASLwoHc2tpcHBlZBgHIAEoCzIcLmNvbnZlcmdlLmNvbnRleHQudjEuU2tpcHBlZEgAEgwKBHJvb3QYCCABKAxCCQoHY29udHJvbCIqCghGcm9udGllchIMCgRzaXplGAEgASgEEhAKCHN1YnRyZWVzGAIgAygMIkAKB1NraXBwZWQSFgoOY29udGVudF9oYXNoZXMYASABKAwSDwoHdGhyb3VnaBgCIAEoBBIMCgRyb290GAMgASgMIiQKCUhlYXJ0YmVhdBIXCg9sYXRlc3Rfc2VxdWVuY2UYASABKAQiIwoIQ2F1Z2h0VXASFwoPbGF0ZXN0X3NlcXVlbmNlGAEgASgEIhwKA0dhcBIVCg1uZXh0X3NlcXVlbmNlGAEgASgEIhkKBVJlc2V0EhAKCHNlcXVlbmNlGAEgASgEKjkKBFJlYWQSFAoQUkVBRF9VTlNQRUNJRklFRBAAEg0KCVJFQURfSE9NRRABEgwKCFJFQURfQU5ZEAIyrAMKDkNvbnRleHRTZXJ2aWNlElEKBkFwcGVuZBIiLmNvbnZlcmdlLmNvbnRleHQudjEuQXBwZW5kUmVxdWVzdBojLmNvbnZlcmdlLmNvbnRleHQudjEuQXBwZW5kUmVzcG9uc2USTQoDR2V0Eh8uY29udmVyZ2UuY29udGV4dC52MS5HZXRSZXF1ZXN0GiAuY29udmVyZ2UuY29udGV4dC52MS5HZXRSZXNwb25zZSIDkAIBElwKCFNuYXBzaG90EiQuY29udmVyZ2UuY29udGV4dC52MS5TbmFwc2hvdFJlcXVlc3QaJS5jb252ZXJnZS5jb250ZXh0LnYxLlNuYXBzaG90UmVzcG9uc2UiA5ACARJLCgRMb2FkEiAuY29udmVyZ2UuY29udGV4dC52MS5Mb2FkUmVxdWVzdBohLmNvbnZlcmdlLmNvbnRleHQudjEuTG9hZFJlc3BvbnNlEk0KBVdhdGNoEiEuY29udmVyZ2UuY29udGV4dC52MS5XYXRjaFJlcXVlc3QaHy5jb252ZXJnZS5jb250ZXh0LnYxLldhdGNoRXZlbnQwAWIGcHJvdG8z");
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
