// What goes beyond the five operations: batches, streams, listing, many contexts at once.
import { fileDesc, messageDesc, serviceDesc } from "@bufbuild/protobuf/codegenv2";
import { file_converge_context_v1_context } from "../../context/v1/context_pb.js";
import { file_google_rpc_status } from "../../../google/rpc/status_pb.js";
/**
 * Describes the file converge/ledger/v1/ledger.proto.
 */
export const file_converge_ledger_v1_ledger = /*@__PURE__*/ fileDesc("Ch9jb252ZXJnZS9sZWRnZXIvdjEvbGVkZ2VyLnByb3RvEhJjb252ZXJnZS5sZWRnZXIudjEiygEKCE5ld0VudHJ5EgsKA2tleRgBIAEoCRIPCgdwYXlsb2FkGAIgASgMEjwKCG1ldGFkYXRhGAMgAygLMiouY29udmVyZ2UubGVkZ2VyLnYxLk5ld0VudHJ5Lk1ldGFkYXRhRW50cnkSGAoQcmVjZWl2ZWRfbGFtcG9ydBgEIAEoBBIXCg9pZGVtcG90ZW5jeV9rZXkYBSABKAkaLwoNTWV0YWRhdGFFbnRyeRILCgNrZXkYASABKAkSDQoFdmFsdWUYAiABKAk6AjgBIq0BCgdSZWNlaXB0EgoKAmlkGAEgASgJEhAKCHNlcXVlbmNlGAIgASgEEhYKDmFwcGVuZGVkX2F0X25zGAMgASgEEg8KB2xhbXBvcnQYBCABKAQSFAoMY29udGVudF9oYXNoGAUgASgMEhEKCWR1cGxpY2F0ZRgGIAEoCBIyCgVwcm9vZhgHIAEoCzIjLmNvbnZlcmdlLmNvbnRleHQudjEuSW5jbHVzaW9uUHJvb2YiiAEKEkFwcGVuZEJhdGNoUmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEi0KB2VudHJpZXMYAiADKAsyHC5jb252ZXJnZS5sZWRnZXIudjEuTmV3RW50cnkSEgoKbWluX2NvcGllcxgDIAEoDRINCgVwcm9vZhgEIAEoCBIMCgRzYWx0GAUgASgIInkKE0FwcGVuZEJhdGNoUmVzcG9uc2USLQoIcmVjZWlwdHMYASADKAsyGy5jb252ZXJnZS5sZWRnZXIudjEuUmVjZWlwdBIzCgpkdXJhYmlsaXR5GAIgASgLMh8uY29udmVyZ2UuY29udGV4dC52MS5EdXJhYmlsaXR5IokBChNBcHBlbmRTdHJlYW1SZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkSLQoHZW50cmllcxgCIAMoCzIcLmNvbnZlcmdlLmxlZGdlci52MS5OZXdFbnRyeRISCgptaW5fY29waWVzGAMgASgNEg0KBXByb29mGAQgASgIEgwKBHNhbHQYBSABKAgiggEKFEFwcGVuZFN0cmVhbVJlc3BvbnNlEjsKCGFwcGVuZGVkGAEgASgLMicuY29udmVyZ2UubGVkZ2VyLnYxLkFwcGVuZEJhdGNoUmVzcG9uc2VIABIjCgVlcnJvchgCIAEoCzISLmdvb2dsZS5ycGMuU3RhdHVzSABCCAoGcmVzdWx0IkgKEUFwcGVuZE1hbnlSZXF1ZXN0EjMKB2FwcGVuZHMYASADKAsyIi5jb252ZXJnZS5jb250ZXh0LnYxLkFwcGVuZFJlcXVlc3QiRwoSQXBwZW5kTWFueVJlc3BvbnNlEjEKB3Jlc3VsdHMYASADKAsyIC5jb252ZXJnZS5sZWRnZXIudjEuQXBwZW5kUmVzdWx0IoUBCgxBcHBlbmRSZXN1bHQSDQoFaW5kZXgYASABKA0SNwoIYXBwZW5kZWQYAiABKAsyIy5jb252ZXJnZS5jb250ZXh0LnYxLkFwcGVuZFJlc3BvbnNlSAASIwoFZXJyb3IYAyABKAsyEi5nb29nbGUucnBjLlN0YXR1c0gAQggKBnJlc3VsdCIrChVTbmFwc2hvdFN0cmVhbVJlcXVlc3QSEgoKY29udGV4dF9pZBgBIAEoCSJpChZTbmFwc2hvdFN0cmVhbVJlc3BvbnNlEg8KBWNodW5rGAEgASgMSAASNgoHc3VtbWFyeRgCIAEoCzIjLmNvbnZlcmdlLmxlZGdlci52MS5TbmFwc2hvdFN1bW1hcnlIAEIGCgRwYXJ0InAKD1NuYXBzaG90U3VtbWFyeRIQCghzZXF1ZW5jZRgBIAEoBBISCgpzaXplX2J5dGVzGAIgASgEEjcKCG1ldGFkYXRhGAMgASgLMiUuY29udmVyZ2UuY29udGV4dC52MS5TbmFwc2hvdE1ldGFkYXRhIlQKEUxvYWRTdHJlYW1SZXF1ZXN0EjAKB29wdGlvbnMYASABKAsyHy5jb252ZXJnZS5sZWRnZXIudjEuTG9hZE9wdGlvbnMSDQoFY2h1bmsYAiABKAwiagoLTG9hZE9wdGlvbnMSEgoKY29udGV4dF9pZBgBIAEoCRIWCg5mYWlsX2lmX2V4aXN0cxgCIAEoCBIVCg1leHBlY3RlZF9yb290GAMgASgJEhgKEGFsbG93X3VudmVyaWZpZWQYBCABKAgiiAEKEkxvYWRTdHJlYW1SZXNwb25zZRIYChBlbnRyaWVzX3Jlc3RvcmVkGAEgASgEEhcKD2xhdGVzdF9zZXF1ZW5jZRgCIAEoBBIVCg1lbnRyaWVzX2FkZGVkGAMgASgEEhIKCnVudmVyaWZpZWQYBCABKAgSFAoMcmVzdW1lX3Rva2VuGAUgASgMIl4KE0xpc3RDb250ZXh0c1JlcXVlc3QSDgoGcHJlZml4GAEgASgJEhMKC3N0YXJ0X2FmdGVyGAIgASgJEg0KBWxpbWl0GAMgASgNEhMKC3dpdGhfZXJhc2VkGAQgASgIImsKFExpc3RDb250ZXh0c1Jlc3BvbnNlEjEKCGNvbnRleHRzGAEgAygLMh8uY29udmVyZ2UubGVkZ2VyLnYxLkNvbnRleHRJbmZvEgwKBG1vcmUYAiABKAgSEgoKdW5hbnN3ZXJlZBgDIAMoCSInChFHZXRDb250ZXh0UmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJIkYKEkdldENvbnRleHRSZXNwb25zZRIwCgdjb250ZXh0GAEgASgLMh8uY29udmVyZ2UubGVkZ2VyLnYxLkNvbnRleHRJbmZvIuMBCgtDb250ZXh0SW5mbxISCgpjb250ZXh0X2lkGAEgASgJEhcKD2xhdGVzdF9zZXF1ZW5jZRgCIAEoBBITCgtlbnRyeV9jb3VudBgDIAEoBBINCgVieXRlcxgEIAEoBBIVCg1jcmVhdGVkX2F0X25zGAUgASgEEhsKE2xhc3RfYXBwZW5kZWRfYXRfbnMYBiABKAQSDwoHbGFtcG9ydBgHIAEoBBIjChZ3aG9sZV9lcmFzdXJlX3NlcXVlbmNlGAggASgESACIAQFCGQoXX3dob2xlX2VyYXN1cmVfc2VxdWVuY2UiTQoPQ29udGV4dFBvc2l0aW9uEhIKCmNvbnRleHRfaWQYASABKAkSEAoIc2VxdWVuY2UYAiABKAQSFAoMcmVzdW1lX3Rva2VuGAMgASgMIpMBChRXYXRjaENvbnRleHRzUmVxdWVzdBIOCgZwcmVmaXgYASABKAkSCwoDa2V5GAIgASgJEjYKCXBvc2l0aW9ucxgDIAMoCzIjLmNvbnZlcmdlLmxlZGdlci52MS5Db250ZXh0UG9zaXRpb24SEAoIb25seV9uZXcYBCABKAgSFAoMaGVhcnRiZWF0X21zGAUgASgNIuUCChVXYXRjaENvbnRleHRzUmVzcG9uc2USMQoFZW50cnkYASABKAsyIC5jb252ZXJnZS5sZWRnZXIudjEuQ29udGV4dEVudHJ5SAASNwoIcG9zaXRpb24YAiABKAsyIy5jb252ZXJnZS5sZWRnZXIudjEuQ29udGV4dFBvc2l0aW9uSAASNAoFcmVzZXQYAyABKAsyIy5jb252ZXJnZS5sZWRnZXIudjEuQ29udGV4dFBvc2l0aW9uSAASNQoHZmFpbHVyZRgEIAEoCzIiLmNvbnZlcmdlLmxlZGdlci52MS5Db250ZXh0RmFpbHVyZUgAEjQKCWNhdWdodF91cBgFIAEoCzIfLmNvbnZlcmdlLmxlZGdlci52MS5BbGxDYXVnaHRVcEgAEjQKCWhlYXJ0YmVhdBgGIAEoCzIfLmNvbnZlcmdlLmxlZGdlci52MS5TdHJlYW1BbGl2ZUgAQgcKBWV2ZW50Ik0KDENvbnRleHRFbnRyeRISCgpjb250ZXh0X2lkGAEgASgJEikKBWVudHJ5GAIgASgLMhouY29udmVyZ2UuY29udGV4dC52MS5FbnRyeSJHCg5Db250ZXh0RmFpbHVyZRISCgpjb250ZXh0X2lkGAEgASgJEiEKBWVycm9yGAIgASgLMhIuZ29vZ2xlLnJwYy5TdGF0dXMiHwoLQWxsQ2F1Z2h0VXASEAoIY29udGV4dHMYASABKA0iDQoLU3RyZWFtQWxpdmUysQYKDUxlZGdlclNlcnZpY2USXgoLQXBwZW5kQmF0Y2gSJi5jb252ZXJnZS5sZWRnZXIudjEuQXBwZW5kQmF0Y2hSZXF1ZXN0GicuY29udmVyZ2UubGVkZ2VyLnYxLkFwcGVuZEJhdGNoUmVzcG9uc2USZQoMQXBwZW5kU3RyZWFtEicuY29udmVyZ2UubGVkZ2VyLnYxLkFwcGVuZFN0cmVhbVJlcXVlc3QaKC5jb252ZXJnZS5sZWRnZXIudjEuQXBwZW5kU3RyZWFtUmVzcG9uc2UoATABEl0KCkFwcGVuZE1hbnkSJS5jb252ZXJnZS5sZWRnZXIudjEuQXBwZW5kTWFueVJlcXVlc3QaJi5jb252ZXJnZS5sZWRnZXIudjEuQXBwZW5kTWFueVJlc3BvbnNlMAESaQoOU25hcHNob3RTdHJlYW0SKS5jb252ZXJnZS5sZWRnZXIudjEuU25hcHNob3RTdHJlYW1SZXF1ZXN0GiouY29udmVyZ2UubGVkZ2VyLnYxLlNuYXBzaG90U3RyZWFtUmVzcG9uc2UwARJdCgpMb2FkU3RyZWFtEiUuY29udmVyZ2UubGVkZ2VyLnYxLkxvYWRTdHJlYW1SZXF1ZXN0GiYuY29udmVyZ2UubGVkZ2VyLnYxLkxvYWRTdHJlYW1SZXNwb25zZSgBEmYKDExpc3RDb250ZXh0cxInLmNvbnZlcmdlLmxlZGdlci52MS5MaXN0Q29udGV4dHNSZXF1ZXN0GiguY29udmVyZ2UubGVkZ2VyLnYxLkxpc3RDb250ZXh0c1Jlc3BvbnNlIgOQAgESYAoKR2V0Q29udGV4dBIlLmNvbnZlcmdlLmxlZGdlci52MS5HZXRDb250ZXh0UmVxdWVzdBomLmNvbnZlcmdlLmxlZGdlci52MS5HZXRDb250ZXh0UmVzcG9uc2UiA5ACARJmCg1XYXRjaENvbnRleHRzEiguY29udmVyZ2UubGVkZ2VyLnYxLldhdGNoQ29udGV4dHNSZXF1ZXN0GikuY29udmVyZ2UubGVkZ2VyLnYxLldhdGNoQ29udGV4dHNSZXNwb25zZTABYgZwcm90bzM", [file_converge_context_v1_context, file_google_rpc_status]);
/**
 * Describes the message converge.ledger.v1.NewEntry.
 * Use `create(NewEntrySchema)` to create a new message.
 */
export const NewEntrySchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 0);
/**
 * Describes the message converge.ledger.v1.Receipt.
 * Use `create(ReceiptSchema)` to create a new message.
 */
export const ReceiptSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 1);
/**
 * Describes the message converge.ledger.v1.AppendBatchRequest.
 * Use `create(AppendBatchRequestSchema)` to create a new message.
 */
export const AppendBatchRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 2);
/**
 * Describes the message converge.ledger.v1.AppendBatchResponse.
 * Use `create(AppendBatchResponseSchema)` to create a new message.
 */
export const AppendBatchResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 3);
/**
 * Describes the message converge.ledger.v1.AppendStreamRequest.
 * Use `create(AppendStreamRequestSchema)` to create a new message.
 */
export const AppendStreamRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 4);
/**
 * Describes the message converge.ledger.v1.AppendStreamResponse.
 * Use `create(AppendStreamResponseSchema)` to create a new message.
 */
export const AppendStreamResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 5);
/**
 * Describes the message converge.ledger.v1.AppendManyRequest.
 * Use `create(AppendManyRequestSchema)` to create a new message.
 */
export const AppendManyRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 6);
/**
 * Describes the message converge.ledger.v1.AppendManyResponse.
 * Use `create(AppendManyResponseSchema)` to create a new message.
 */
export const AppendManyResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 7);
/**
 * Describes the message converge.ledger.v1.AppendResult.
 * Use `create(AppendResultSchema)` to create a new message.
 */
export const AppendResultSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 8);
/**
 * Describes the message converge.ledger.v1.SnapshotStreamRequest.
 * Use `create(SnapshotStreamRequestSchema)` to create a new message.
 */
export const SnapshotStreamRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 9);
/**
 * Describes the message converge.ledger.v1.SnapshotStreamResponse.
 * Use `create(SnapshotStreamResponseSchema)` to create a new message.
 */
export const SnapshotStreamResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 10);
/**
 * Describes the message converge.ledger.v1.SnapshotSummary.
 * Use `create(SnapshotSummarySchema)` to create a new message.
 */
export const SnapshotSummarySchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 11);
/**
 * Describes the message converge.ledger.v1.LoadStreamRequest.
 * Use `create(LoadStreamRequestSchema)` to create a new message.
 */
export const LoadStreamRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 12);
/**
 * Describes the message converge.ledger.v1.LoadOptions.
 * Use `create(LoadOptionsSchema)` to create a new message.
 */
export const LoadOptionsSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 13);
/**
 * Describes the message converge.ledger.v1.LoadStreamResponse.
 * Use `create(LoadStreamResponseSchema)` to create a new message.
 */
export const LoadStreamResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 14);
/**
 * Describes the message converge.ledger.v1.ListContextsRequest.
 * Use `create(ListContextsRequestSchema)` to create a new message.
 */
export const ListContextsRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 15);
/**
 * Describes the message converge.ledger.v1.ListContextsResponse.
 * Use `create(ListContextsResponseSchema)` to create a new message.
 */
export const ListContextsResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 16);
/**
 * Describes the message converge.ledger.v1.GetContextRequest.
 * Use `create(GetContextRequestSchema)` to create a new message.
 */
export const GetContextRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 17);
/**
 * Describes the message converge.ledger.v1.GetContextResponse.
 * Use `create(GetContextResponseSchema)` to create a new message.
 */
export const GetContextResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 18);
/**
 * Describes the message converge.ledger.v1.ContextInfo.
 * Use `create(ContextInfoSchema)` to create a new message.
 */
export const ContextInfoSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 19);
/**
 * Describes the message converge.ledger.v1.ContextPosition.
 * Use `create(ContextPositionSchema)` to create a new message.
 */
export const ContextPositionSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 20);
/**
 * Describes the message converge.ledger.v1.WatchContextsRequest.
 * Use `create(WatchContextsRequestSchema)` to create a new message.
 */
export const WatchContextsRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 21);
/**
 * Describes the message converge.ledger.v1.WatchContextsResponse.
 * Use `create(WatchContextsResponseSchema)` to create a new message.
 */
export const WatchContextsResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 22);
/**
 * Describes the message converge.ledger.v1.ContextEntry.
 * Use `create(ContextEntrySchema)` to create a new message.
 */
export const ContextEntrySchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 23);
/**
 * Describes the message converge.ledger.v1.ContextFailure.
 * Use `create(ContextFailureSchema)` to create a new message.
 */
export const ContextFailureSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 24);
/**
 * Describes the message converge.ledger.v1.AllCaughtUp.
 * Use `create(AllCaughtUpSchema)` to create a new message.
 */
export const AllCaughtUpSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 25);
/**
 * Describes the message converge.ledger.v1.StreamAlive.
 * Use `create(StreamAliveSchema)` to create a new message.
 */
export const StreamAliveSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 26);
/**
 * Errors are as described for converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.LedgerService
 */
export const LedgerService = /*@__PURE__*/ serviceDesc(file_converge_ledger_v1_ledger, 0);
