// What goes beyond the five operations: batches, streams, listing, many contexts at once.
import { fileDesc, messageDesc, serviceDesc } from "@bufbuild/protobuf/codegenv2";
import { file_converge_context_v1_context } from "../../context/v1/context_pb.js";
import { file_google_rpc_status } from "../../../google/rpc/status_pb.js";
/**
 * Describes the file converge/ledger/v1/ledger.proto.
 */
export const file_converge_ledger_v1_ledger = /*@__PURE__*/ fileDesc("Ch9jb252ZXJnZS9sZWRnZXIvdjEvbGVkZ2VyLnByb3RvEhJjb252ZXJnZS5sZWRnZXIudjEiygEKCE5ld0VudHJ5EgsKA2tleRgBIAEoCRIPCgdwYXlsb2FkGAIgASgMEjwKCG1ldGFkYXRhGAMgAygLMiouY29udmVyZ2UubGVkZ2VyLnYxLk5ld0VudHJ5Lk1ldGFkYXRhRW50cnkSGAoQcmVjZWl2ZWRfbGFtcG9ydBgEIAEoBBIXCg9pZGVtcG90ZW5jeV9rZXkYBSABKAkaLwoNTWV0YWRhdGFFbnRyeRILCgNrZXkYASABKAkSDQoFdmFsdWUYAiABKAk6AjgBIq0BCgdSZWNlaXB0EgoKAmlkGAEgASgJEhAKCHNlcXVlbmNlGAIgASgEEhYKDmFwcGVuZGVkX2F0X25zGAMgASgEEg8KB2xhbXBvcnQYBCABKAQSFAoMY29udGVudF9oYXNoGAUgASgMEhEKCWR1cGxpY2F0ZRgGIAEoCBIyCgVwcm9vZhgHIAEoCzIjLmNvbnZlcmdlLmNvbnRleHQudjEuSW5jbHVzaW9uUHJvb2YiiAEKEkFwcGVuZEJhdGNoUmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEi0KB2VudHJpZXMYAiADKAsyHC5jb252ZXJnZS5sZWRnZXIudjEuTmV3RW50cnkSEgoKbWluX2NvcGllcxgDIAEoDRINCgVwcm9vZhgEIAEoCBIMCgRzYWx0GAUgASgIInkKE0FwcGVuZEJhdGNoUmVzcG9uc2USLQoIcmVjZWlwdHMYASADKAsyGy5jb252ZXJnZS5sZWRnZXIudjEuUmVjZWlwdBIzCgpkdXJhYmlsaXR5GAIgASgLMh8uY29udmVyZ2UuY29udGV4dC52MS5EdXJhYmlsaXR5IokBChNBcHBlbmRTdHJlYW1SZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkSLQoHZW50cmllcxgCIAMoCzIcLmNvbnZlcmdlLmxlZGdlci52MS5OZXdFbnRyeRISCgptaW5fY29waWVzGAMgASgNEg0KBXByb29mGAQgASgIEgwKBHNhbHQYBSABKAgiggEKFEFwcGVuZFN0cmVhbVJlc3BvbnNlEjsKCGFwcGVuZGVkGAEgASgLMicuY29udmVyZ2UubGVkZ2VyLnYxLkFwcGVuZEJhdGNoUmVzcG9uc2VIABIjCgVlcnJvchgCIAEoCzISLmdvb2dsZS5ycGMuU3RhdHVzSABCCAoGcmVzdWx0IisKFVNuYXBzaG90U3RyZWFtUmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJImkKFlNuYXBzaG90U3RyZWFtUmVzcG9uc2USDwoFY2h1bmsYASABKAxIABI2CgdzdW1tYXJ5GAIgASgLMiMuY29udmVyZ2UubGVkZ2VyLnYxLlNuYXBzaG90U3VtbWFyeUgAQgYKBHBhcnQicAoPU25hcHNob3RTdW1tYXJ5EhAKCHNlcXVlbmNlGAEgASgEEhIKCnNpemVfYnl0ZXMYAiABKAQSNwoIbWV0YWRhdGEYAyABKAsyJS5jb252ZXJnZS5jb250ZXh0LnYxLlNuYXBzaG90TWV0YWRhdGEiVAoRTG9hZFN0cmVhbVJlcXVlc3QSMAoHb3B0aW9ucxgBIAEoCzIfLmNvbnZlcmdlLmxlZGdlci52MS5Mb2FkT3B0aW9ucxINCgVjaHVuaxgCIAEoDCJqCgtMb2FkT3B0aW9ucxISCgpjb250ZXh0X2lkGAEgASgJEhYKDmZhaWxfaWZfZXhpc3RzGAIgASgIEhUKDWV4cGVjdGVkX3Jvb3QYAyABKAkSGAoQYWxsb3dfdW52ZXJpZmllZBgEIAEoCCKIAQoSTG9hZFN0cmVhbVJlc3BvbnNlEhgKEGVudHJpZXNfcmVzdG9yZWQYASABKAQSFwoPbGF0ZXN0X3NlcXVlbmNlGAIgASgEEhUKDWVudHJpZXNfYWRkZWQYAyABKAQSEgoKdW52ZXJpZmllZBgEIAEoCBIUCgxyZXN1bWVfdG9rZW4YBSABKAwiXgoTTGlzdENvbnRleHRzUmVxdWVzdBIOCgZwcmVmaXgYASABKAkSEwoLc3RhcnRfYWZ0ZXIYAiABKAkSDQoFbGltaXQYAyABKA0SEwoLd2l0aF9lcmFzZWQYBCABKAgiawoUTGlzdENvbnRleHRzUmVzcG9uc2USMQoIY29udGV4dHMYASADKAsyHy5jb252ZXJnZS5sZWRnZXIudjEuQ29udGV4dEluZm8SDAoEbW9yZRgCIAEoCBISCgp1bmFuc3dlcmVkGAMgAygJIicKEUdldENvbnRleHRSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkiRgoSR2V0Q29udGV4dFJlc3BvbnNlEjAKB2NvbnRleHQYASABKAsyHy5jb252ZXJnZS5sZWRnZXIudjEuQ29udGV4dEluZm8i4wEKC0NvbnRleHRJbmZvEhIKCmNvbnRleHRfaWQYASABKAkSFwoPbGF0ZXN0X3NlcXVlbmNlGAIgASgEEhMKC2VudHJ5X2NvdW50GAMgASgEEg0KBWJ5dGVzGAQgASgEEhUKDWNyZWF0ZWRfYXRfbnMYBSABKAQSGwoTbGFzdF9hcHBlbmRlZF9hdF9ucxgGIAEoBBIPCgdsYW1wb3J0GAcgASgEEiMKFndob2xlX2VyYXN1cmVfc2VxdWVuY2UYCCABKARIAIgBAUIZChdfd2hvbGVfZXJhc3VyZV9zZXF1ZW5jZSJNCg9Db250ZXh0UG9zaXRpb24SEgoKY29udGV4dF9pZBgBIAEoCRIQCghzZXF1ZW5jZRgCIAEoBBIUCgxyZXN1bWVfdG9rZW4YAyABKAwikwEKFFdhdGNoQ29udGV4dHNSZXF1ZXN0Eg4KBnByZWZpeBgBIAEoCRILCgNrZXkYAiABKAkSNgoJcG9zaXRpb25zGAMgAygLMiMuY29udmVyZ2UubGVkZ2VyLnYxLkNvbnRleHRQb3NpdGlvbhIQCghvbmx5X25ldxgEIAEoCBIUCgxoZWFydGJlYXRfbXMYBSABKA0i5QIKFVdhdGNoQ29udGV4dHNSZXNwb25zZRIxCgVlbnRyeRgBIAEoCzIgLmNvbnZlcmdlLmxlZGdlci52MS5Db250ZXh0RW50cnlIABI3Cghwb3NpdGlvbhgCIAEoCzIjLmNvbnZlcmdlLmxlZGdlci52MS5Db250ZXh0UG9zaXRpb25IABI0CgVyZXNldBgDIAEoCzIjLmNvbnZlcmdlLmxlZGdlci52MS5Db250ZXh0UG9zaXRpb25IABI1CgdmYWlsdXJlGAQgASgLMiIuY29udmVyZ2UubGVkZ2VyLnYxLkNvbnRleHRGYWlsdXJlSAASNAoJY2F1Z2h0X3VwGAUgASgLMh8uY29udmVyZ2UubGVkZ2VyLnYxLkFsbENhdWdodFVwSAASNAoJaGVhcnRiZWF0GAYgASgLMh8uY29udmVyZ2UubGVkZ2VyLnYxLlN0cmVhbUFsaXZlSABCBwoFZXZlbnQiTQoMQ29udGV4dEVudHJ5EhIKCmNvbnRleHRfaWQYASABKAkSKQoFZW50cnkYAiABKAsyGi5jb252ZXJnZS5jb250ZXh0LnYxLkVudHJ5IkcKDkNvbnRleHRGYWlsdXJlEhIKCmNvbnRleHRfaWQYASABKAkSIQoFZXJyb3IYAiABKAsyEi5nb29nbGUucnBjLlN0YXR1cyIfCgtBbGxDYXVnaHRVcBIQCghjb250ZXh0cxgBIAEoDSINCgtTdHJlYW1BbGl2ZTLSBQoNTGVkZ2VyU2VydmljZRJeCgtBcHBlbmRCYXRjaBImLmNvbnZlcmdlLmxlZGdlci52MS5BcHBlbmRCYXRjaFJlcXVlc3QaJy5jb252ZXJnZS5sZWRnZXIudjEuQXBwZW5kQmF0Y2hSZXNwb25zZRJlCgxBcHBlbmRTdHJlYW0SJy5jb252ZXJnZS5sZWRnZXIudjEuQXBwZW5kU3RyZWFtUmVxdWVzdBooLmNvbnZlcmdlLmxlZGdlci52MS5BcHBlbmRTdHJlYW1SZXNwb25zZSgBMAESaQoOU25hcHNob3RTdHJlYW0SKS5jb252ZXJnZS5sZWRnZXIudjEuU25hcHNob3RTdHJlYW1SZXF1ZXN0GiouY29udmVyZ2UubGVkZ2VyLnYxLlNuYXBzaG90U3RyZWFtUmVzcG9uc2UwARJdCgpMb2FkU3RyZWFtEiUuY29udmVyZ2UubGVkZ2VyLnYxLkxvYWRTdHJlYW1SZXF1ZXN0GiYuY29udmVyZ2UubGVkZ2VyLnYxLkxvYWRTdHJlYW1SZXNwb25zZSgBEmYKDExpc3RDb250ZXh0cxInLmNvbnZlcmdlLmxlZGdlci52MS5MaXN0Q29udGV4dHNSZXF1ZXN0GiguY29udmVyZ2UubGVkZ2VyLnYxLkxpc3RDb250ZXh0c1Jlc3BvbnNlIgOQAgESYAoKR2V0Q29udGV4dBIlLmNvbnZlcmdlLmxlZGdlci52MS5HZXRDb250ZXh0UmVxdWVzdBomLmNvbnZlcmdlLmxlZGdlci52MS5HZXRDb250ZXh0UmVzcG9uc2UiA5ACARJmCg1XYXRjaENvbnRleHRzEiguY29udmVyZ2UubGVkZ2VyLnYxLldhdGNoQ29udGV4dHNSZXF1ZXN0GikuY29udmVyZ2UubGVkZ2VyLnYxLldhdGNoQ29udGV4dHNSZXNwb25zZTABYgZwcm90bzM", [file_converge_context_v1_context, file_google_rpc_status]);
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
 * Describes the message converge.ledger.v1.SnapshotStreamRequest.
 * Use `create(SnapshotStreamRequestSchema)` to create a new message.
 */
export const SnapshotStreamRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 6);
/**
 * Describes the message converge.ledger.v1.SnapshotStreamResponse.
 * Use `create(SnapshotStreamResponseSchema)` to create a new message.
 */
export const SnapshotStreamResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 7);
/**
 * Describes the message converge.ledger.v1.SnapshotSummary.
 * Use `create(SnapshotSummarySchema)` to create a new message.
 */
export const SnapshotSummarySchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 8);
/**
 * Describes the message converge.ledger.v1.LoadStreamRequest.
 * Use `create(LoadStreamRequestSchema)` to create a new message.
 */
export const LoadStreamRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 9);
/**
 * Describes the message converge.ledger.v1.LoadOptions.
 * Use `create(LoadOptionsSchema)` to create a new message.
 */
export const LoadOptionsSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 10);
/**
 * Describes the message converge.ledger.v1.LoadStreamResponse.
 * Use `create(LoadStreamResponseSchema)` to create a new message.
 */
export const LoadStreamResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 11);
/**
 * Describes the message converge.ledger.v1.ListContextsRequest.
 * Use `create(ListContextsRequestSchema)` to create a new message.
 */
export const ListContextsRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 12);
/**
 * Describes the message converge.ledger.v1.ListContextsResponse.
 * Use `create(ListContextsResponseSchema)` to create a new message.
 */
export const ListContextsResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 13);
/**
 * Describes the message converge.ledger.v1.GetContextRequest.
 * Use `create(GetContextRequestSchema)` to create a new message.
 */
export const GetContextRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 14);
/**
 * Describes the message converge.ledger.v1.GetContextResponse.
 * Use `create(GetContextResponseSchema)` to create a new message.
 */
export const GetContextResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 15);
/**
 * Describes the message converge.ledger.v1.ContextInfo.
 * Use `create(ContextInfoSchema)` to create a new message.
 */
export const ContextInfoSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 16);
/**
 * Describes the message converge.ledger.v1.ContextPosition.
 * Use `create(ContextPositionSchema)` to create a new message.
 */
export const ContextPositionSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 17);
/**
 * Describes the message converge.ledger.v1.WatchContextsRequest.
 * Use `create(WatchContextsRequestSchema)` to create a new message.
 */
export const WatchContextsRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 18);
/**
 * Describes the message converge.ledger.v1.WatchContextsResponse.
 * Use `create(WatchContextsResponseSchema)` to create a new message.
 */
export const WatchContextsResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 19);
/**
 * Describes the message converge.ledger.v1.ContextEntry.
 * Use `create(ContextEntrySchema)` to create a new message.
 */
export const ContextEntrySchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 20);
/**
 * Describes the message converge.ledger.v1.ContextFailure.
 * Use `create(ContextFailureSchema)` to create a new message.
 */
export const ContextFailureSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 21);
/**
 * Describes the message converge.ledger.v1.AllCaughtUp.
 * Use `create(AllCaughtUpSchema)` to create a new message.
 */
export const AllCaughtUpSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 22);
/**
 * Describes the message converge.ledger.v1.StreamAlive.
 * Use `create(StreamAliveSchema)` to create a new message.
 */
export const StreamAliveSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 23);
/**
 * Errors are as described for converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.LedgerService
 */
export const LedgerService = /*@__PURE__*/ serviceDesc(file_converge_ledger_v1_ledger, 0);
