// What goes beyond the five operations: batches, streams, listing, many contexts at once.
import { fileDesc, messageDesc, serviceDesc } from "@bufbuild/protobuf/codegenv2";
import { file_converge_context_v1_context } from "../../context/v1/context_pb.js";
import { file_google_rpc_status } from "../../../google/rpc/status_pb.js";
/**
 * Describes the file converge/ledger/v1/ledger.proto.
 */
export const file_converge_ledger_v1_ledger = /*@__PURE__*/ fileDesc("Ch9jb252ZXJnZS9sZWRnZXIvdjEvbGVkZ2VyLnByb3RvEhJjb252ZXJnZS5sZWRnZXIudjEiygEKCE5ld0VudHJ5EgsKA2tleRgBIAEoCRIPCgdwYXlsb2FkGAIgASgMEjwKCG1ldGFkYXRhGAMgAygLMiouY29udmVyZ2UubGVkZ2VyLnYxLk5ld0VudHJ5Lk1ldGFkYXRhRW50cnkSGAoQcmVjZWl2ZWRfbGFtcG9ydBgEIAEoBBIXCg9pZGVtcG90ZW5jeV9rZXkYBSABKAkaLwoNTWV0YWRhdGFFbnRyeRILCgNrZXkYASABKAkSDQoFdmFsdWUYAiABKAk6AjgBIq0BCgdSZWNlaXB0EgoKAmlkGAEgASgJEhAKCHNlcXVlbmNlGAIgASgEEhYKDmFwcGVuZGVkX2F0X25zGAMgASgEEg8KB2xhbXBvcnQYBCABKAQSFAoMY29udGVudF9oYXNoGAUgASgMEhEKCWR1cGxpY2F0ZRgGIAEoCBIyCgVwcm9vZhgHIAEoCzIjLmNvbnZlcmdlLmNvbnRleHQudjEuSW5jbHVzaW9uUHJvb2YiiAEKEkFwcGVuZEJhdGNoUmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEi0KB2VudHJpZXMYAiADKAsyHC5jb252ZXJnZS5sZWRnZXIudjEuTmV3RW50cnkSEgoKbWluX2NvcGllcxgDIAEoDRINCgVwcm9vZhgEIAEoCBIMCgRzYWx0GAUgASgIInkKE0FwcGVuZEJhdGNoUmVzcG9uc2USLQoIcmVjZWlwdHMYASADKAsyGy5jb252ZXJnZS5sZWRnZXIudjEuUmVjZWlwdBIzCgpkdXJhYmlsaXR5GAIgASgLMh8uY29udmVyZ2UuY29udGV4dC52MS5EdXJhYmlsaXR5IokBChNBcHBlbmRTdHJlYW1SZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkSLQoHZW50cmllcxgCIAMoCzIcLmNvbnZlcmdlLmxlZGdlci52MS5OZXdFbnRyeRISCgptaW5fY29waWVzGAMgASgNEg0KBXByb29mGAQgASgIEgwKBHNhbHQYBSABKAgiggEKFEFwcGVuZFN0cmVhbVJlc3BvbnNlEjsKCGFwcGVuZGVkGAEgASgLMicuY29udmVyZ2UubGVkZ2VyLnYxLkFwcGVuZEJhdGNoUmVzcG9uc2VIABIjCgVlcnJvchgCIAEoCzISLmdvb2dsZS5ycGMuU3RhdHVzSABCCAoGcmVzdWx0IkgKEUFwcGVuZE1hbnlSZXF1ZXN0EjMKB2FwcGVuZHMYASADKAsyIi5jb252ZXJnZS5jb250ZXh0LnYxLkFwcGVuZFJlcXVlc3QiRwoSQXBwZW5kTWFueVJlc3BvbnNlEjEKB3Jlc3VsdHMYASADKAsyIC5jb252ZXJnZS5sZWRnZXIudjEuQXBwZW5kUmVzdWx0IoUBCgxBcHBlbmRSZXN1bHQSDQoFaW5kZXgYASABKA0SNwoIYXBwZW5kZWQYAiABKAsyIy5jb252ZXJnZS5jb250ZXh0LnYxLkFwcGVuZFJlc3BvbnNlSAASIwoFZXJyb3IYAyABKAsyEi5nb29nbGUucnBjLlN0YXR1c0gAQggKBnJlc3VsdCIrChVTbmFwc2hvdFN0cmVhbVJlcXVlc3QSEgoKY29udGV4dF9pZBgBIAEoCSJpChZTbmFwc2hvdFN0cmVhbVJlc3BvbnNlEg8KBWNodW5rGAEgASgMSAASNgoHc3VtbWFyeRgCIAEoCzIjLmNvbnZlcmdlLmxlZGdlci52MS5TbmFwc2hvdFN1bW1hcnlIAEIGCgRwYXJ0InAKD1NuYXBzaG90U3VtbWFyeRIQCghzZXF1ZW5jZRgBIAEoBBISCgpzaXplX2J5dGVzGAIgASgEEjcKCG1ldGFkYXRhGAMgASgLMiUuY29udmVyZ2UuY29udGV4dC52MS5TbmFwc2hvdE1ldGFkYXRhIlQKEUxvYWRTdHJlYW1SZXF1ZXN0EjAKB29wdGlvbnMYASABKAsyHy5jb252ZXJnZS5sZWRnZXIudjEuTG9hZE9wdGlvbnMSDQoFY2h1bmsYAiABKAwiagoLTG9hZE9wdGlvbnMSEgoKY29udGV4dF9pZBgBIAEoCRIWCg5mYWlsX2lmX2V4aXN0cxgCIAEoCBIVCg1leHBlY3RlZF9yb290GAMgASgJEhgKEGFsbG93X3VudmVyaWZpZWQYBCABKAgiiAEKEkxvYWRTdHJlYW1SZXNwb25zZRIYChBlbnRyaWVzX3Jlc3RvcmVkGAEgASgEEhcKD2xhdGVzdF9zZXF1ZW5jZRgCIAEoBBIVCg1lbnRyaWVzX2FkZGVkGAMgASgEEhIKCnVudmVyaWZpZWQYBCABKAgSFAoMcmVzdW1lX3Rva2VuGAUgASgMIl4KE0xpc3RDb250ZXh0c1JlcXVlc3QSDgoGcHJlZml4GAEgASgJEhMKC3N0YXJ0X2FmdGVyGAIgASgJEg0KBWxpbWl0GAMgASgNEhMKC3dpdGhfZXJhc2VkGAQgASgIImsKFExpc3RDb250ZXh0c1Jlc3BvbnNlEjEKCGNvbnRleHRzGAEgAygLMh8uY29udmVyZ2UubGVkZ2VyLnYxLkNvbnRleHRJbmZvEgwKBG1vcmUYAiABKAgSEgoKdW5hbnN3ZXJlZBgDIAMoCSJOChlMaXN0UmVjZW50Q29udGV4dHNSZXF1ZXN0Eg4KBnByZWZpeBgBIAEoCRISCgpwYWdlX3Rva2VuGAIgASgJEg0KBWxpbWl0GAMgASgNInwKGkxpc3RSZWNlbnRDb250ZXh0c1Jlc3BvbnNlEjEKCGNvbnRleHRzGAEgAygLMh8uY29udmVyZ2UubGVkZ2VyLnYxLkNvbnRleHRJbmZvEhcKD25leHRfcGFnZV90b2tlbhgCIAEoCRISCgp1bmFuc3dlcmVkGAMgAygJIicKEUdldENvbnRleHRSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkiRgoSR2V0Q29udGV4dFJlc3BvbnNlEjAKB2NvbnRleHQYASABKAsyHy5jb252ZXJnZS5sZWRnZXIudjEuQ29udGV4dEluZm8i4wEKC0NvbnRleHRJbmZvEhIKCmNvbnRleHRfaWQYASABKAkSFwoPbGF0ZXN0X3NlcXVlbmNlGAIgASgEEhMKC2VudHJ5X2NvdW50GAMgASgEEg0KBWJ5dGVzGAQgASgEEhUKDWNyZWF0ZWRfYXRfbnMYBSABKAQSGwoTbGFzdF9hcHBlbmRlZF9hdF9ucxgGIAEoBBIPCgdsYW1wb3J0GAcgASgEEiMKFndob2xlX2VyYXN1cmVfc2VxdWVuY2UYCCABKARIAIgBAUIZChdfd2hvbGVfZXJhc3VyZV9zZXF1ZW5jZSJNCg9Db250ZXh0UG9zaXRpb24SEgoKY29udGV4dF9pZBgBIAEoCRIQCghzZXF1ZW5jZRgCIAEoBBIUCgxyZXN1bWVfdG9rZW4YAyABKAwikwEKFFdhdGNoQ29udGV4dHNSZXF1ZXN0Eg4KBnByZWZpeBgBIAEoCRILCgNrZXkYAiABKAkSNgoJcG9zaXRpb25zGAMgAygLMiMuY29udmVyZ2UubGVkZ2VyLnYxLkNvbnRleHRQb3NpdGlvbhIQCghvbmx5X25ldxgEIAEoCBIUCgxoZWFydGJlYXRfbXMYBSABKA0i5QIKFVdhdGNoQ29udGV4dHNSZXNwb25zZRIxCgVlbnRyeRgBIAEoCzIgLmNvbnZlcmdlLmxlZGdlci52MS5Db250ZXh0RW50cnlIABI3Cghwb3NpdGlvbhgCIAEoCzIjLmNvbnZlcmdlLmxlZGdlci52MS5Db250ZXh0UG9zaXRpb25IABI0CgVyZXNldBgDIAEoCzIjLmNvbnZlcmdlLmxlZGdlci52MS5Db250ZXh0UG9zaXRpb25IABI1CgdmYWlsdXJlGAQgASgLMiIuY29udmVyZ2UubGVkZ2VyLnYxLkNvbnRleHRGYWlsdXJlSAASNAoJY2F1Z2h0X3VwGAUgASgLMh8uY29udmVyZ2UubGVkZ2VyLnYxLkFsbENhdWdodFVwSAASNAoJaGVhcnRiZWF0GAYgASgLMh8uY29udmVyZ2UubGVkZ2VyLnYxLlN0cmVhbUFsaXZlSABCBwoFZXZlbnQiTQoMQ29udGV4dEVudHJ5EhIKCmNvbnRleHRfaWQYASABKAkSKQoFZW50cnkYAiABKAsyGi5jb252ZXJnZS5jb250ZXh0LnYxLkVudHJ5InkKDkNvbnRleHRGYWlsdXJlEhIKCmNvbnRleHRfaWQYASABKAkSIQoFZXJyb3IYAiABKAsyEi5nb29nbGUucnBjLlN0YXR1cxIWCg5hZnRlcl9zZXF1ZW5jZRgDIAEoBBIYChB0aHJvdWdoX3NlcXVlbmNlGAQgASgEIh8KC0FsbENhdWdodFVwEhAKCGNvbnRleHRzGAEgASgNIg0KC1N0cmVhbUFsaXZlIqMBChVGb2xsb3dDb250ZXh0c1JlcXVlc3QSDgoGcHJlZml4GAEgASgJEgsKA2tleRgCIAEoCRINCgVhZnRlchgDIAEoCRIQCghvbmx5X25ldxgEIAEoCBIUCgxoZWFydGJlYXRfbXMYBSABKA0SNgoJcG9zaXRpb25zGAYgAygLMiMuY29udmVyZ2UubGVkZ2VyLnYxLkNvbnRleHRQb3NpdGlvbiJJChZGb2xsb3dDb250ZXh0c1Jlc3BvbnNlEi8KBmV2ZW50cxgBIAMoCzIfLmNvbnZlcmdlLmxlZGdlci52MS5Gb2xsb3dFdmVudCLgAgoLRm9sbG93RXZlbnQSMQoFZW50cnkYASABKAsyIC5jb252ZXJnZS5sZWRnZXIudjEuQ29udGV4dEVudHJ5SAASNAoFcmVzZXQYAiABKAsyIy5jb252ZXJnZS5sZWRnZXIudjEuQ29udGV4dFBvc2l0aW9uSAASNQoHZmFpbHVyZRgDIAEoCzIiLmNvbnZlcmdlLmxlZGdlci52MS5Db250ZXh0RmFpbHVyZUgAEiwKBnJlcGxheRgEIAEoCzIaLmNvbnZlcmdlLmxlZGdlci52MS5SZXBsYXlIABI0CgljYXVnaHRfdXAYBSABKAsyHy5jb252ZXJnZS5sZWRnZXIudjEuQWxsQ2F1Z2h0VXBIABI0CgloZWFydGJlYXQYBiABKAsyHy5jb252ZXJnZS5sZWRnZXIudjEuU3RyZWFtQWxpdmVIABIOCgZjdXJzb3IYByABKAlCBwoFZXZlbnQiKQoGUmVwbGF5Eg4KBnJlYXNvbhgBIAEoCRIPCgdtZXNzYWdlGAIgASgJMpYICg1MZWRnZXJTZXJ2aWNlEl4KC0FwcGVuZEJhdGNoEiYuY29udmVyZ2UubGVkZ2VyLnYxLkFwcGVuZEJhdGNoUmVxdWVzdBonLmNvbnZlcmdlLmxlZGdlci52MS5BcHBlbmRCYXRjaFJlc3BvbnNlEmUKDEFwcGVuZFN0cmVhbRInLmNvbnZlcmdlLmxlZGdlci52MS5BcHBlbmRTdHJlYW1SZXF1ZXN0GiguY29udmVyZ2UubGVkZ2VyLnYxLkFwcGVuZFN0cmVhbVJlc3BvbnNlKAEwARJdCgpBcHBlbmRNYW55EiUuY29udmVyZ2UubGVkZ2VyLnYxLkFwcGVuZE1hbnlSZXF1ZXN0GiYuY29udmVyZ2UubGVkZ2VyLnYxLkFwcGVuZE1hbnlSZXNwb25zZTABEmkKDlNuYXBzaG90U3RyZWFtEikuY29udmVyZ2UubGVkZ2VyLnYxLlNuYXBzaG90U3RyZWFtUmVxdWVzdBoqLmNvbnZlcmdlLmxlZGdlci52MS5TbmFwc2hvdFN0cmVhbVJlc3BvbnNlMAESXQoKTG9hZFN0cmVhbRIlLmNvbnZlcmdlLmxlZGdlci52MS5Mb2FkU3RyZWFtUmVxdWVzdBomLmNvbnZlcmdlLmxlZGdlci52MS5Mb2FkU3RyZWFtUmVzcG9uc2UoARJmCgxMaXN0Q29udGV4dHMSJy5jb252ZXJnZS5sZWRnZXIudjEuTGlzdENvbnRleHRzUmVxdWVzdBooLmNvbnZlcmdlLmxlZGdlci52MS5MaXN0Q29udGV4dHNSZXNwb25zZSIDkAIBEngKEkxpc3RSZWNlbnRDb250ZXh0cxItLmNvbnZlcmdlLmxlZGdlci52MS5MaXN0UmVjZW50Q29udGV4dHNSZXF1ZXN0Gi4uY29udmVyZ2UubGVkZ2VyLnYxLkxpc3RSZWNlbnRDb250ZXh0c1Jlc3BvbnNlIgOQAgESYAoKR2V0Q29udGV4dBIlLmNvbnZlcmdlLmxlZGdlci52MS5HZXRDb250ZXh0UmVxdWVzdBomLmNvbnZlcmdlLmxlZGdlci52MS5HZXRDb250ZXh0UmVzcG9uc2UiA5ACARJmCg1XYXRjaENvbnRleHRzEiguY29udmVyZ2UubGVkZ2VyLnYxLldhdGNoQ29udGV4dHNSZXF1ZXN0GikuY29udmVyZ2UubGVkZ2VyLnYxLldhdGNoQ29udGV4dHNSZXNwb25zZTABEmkKDkZvbGxvd0NvbnRleHRzEikuY29udmVyZ2UubGVkZ2VyLnYxLkZvbGxvd0NvbnRleHRzUmVxdWVzdBoqLmNvbnZlcmdlLmxlZGdlci52MS5Gb2xsb3dDb250ZXh0c1Jlc3BvbnNlMAFiBnByb3RvMw", [file_converge_context_v1_context, file_google_rpc_status]);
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
 * Describes the message converge.ledger.v1.ListRecentContextsRequest.
 * Use `create(ListRecentContextsRequestSchema)` to create a new message.
 */
export const ListRecentContextsRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 17);
/**
 * Describes the message converge.ledger.v1.ListRecentContextsResponse.
 * Use `create(ListRecentContextsResponseSchema)` to create a new message.
 */
export const ListRecentContextsResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 18);
/**
 * Describes the message converge.ledger.v1.GetContextRequest.
 * Use `create(GetContextRequestSchema)` to create a new message.
 */
export const GetContextRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 19);
/**
 * Describes the message converge.ledger.v1.GetContextResponse.
 * Use `create(GetContextResponseSchema)` to create a new message.
 */
export const GetContextResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 20);
/**
 * Describes the message converge.ledger.v1.ContextInfo.
 * Use `create(ContextInfoSchema)` to create a new message.
 */
export const ContextInfoSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 21);
/**
 * Describes the message converge.ledger.v1.ContextPosition.
 * Use `create(ContextPositionSchema)` to create a new message.
 */
export const ContextPositionSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 22);
/**
 * Describes the message converge.ledger.v1.WatchContextsRequest.
 * Use `create(WatchContextsRequestSchema)` to create a new message.
 */
export const WatchContextsRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 23);
/**
 * Describes the message converge.ledger.v1.WatchContextsResponse.
 * Use `create(WatchContextsResponseSchema)` to create a new message.
 */
export const WatchContextsResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 24);
/**
 * Describes the message converge.ledger.v1.ContextEntry.
 * Use `create(ContextEntrySchema)` to create a new message.
 */
export const ContextEntrySchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 25);
/**
 * Describes the message converge.ledger.v1.ContextFailure.
 * Use `create(ContextFailureSchema)` to create a new message.
 */
export const ContextFailureSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 26);
/**
 * Describes the message converge.ledger.v1.AllCaughtUp.
 * Use `create(AllCaughtUpSchema)` to create a new message.
 */
export const AllCaughtUpSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 27);
/**
 * Describes the message converge.ledger.v1.StreamAlive.
 * Use `create(StreamAliveSchema)` to create a new message.
 */
export const StreamAliveSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 28);
/**
 * Describes the message converge.ledger.v1.FollowContextsRequest.
 * Use `create(FollowContextsRequestSchema)` to create a new message.
 */
export const FollowContextsRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 29);
/**
 * Describes the message converge.ledger.v1.FollowContextsResponse.
 * Use `create(FollowContextsResponseSchema)` to create a new message.
 */
export const FollowContextsResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 30);
/**
 * Describes the message converge.ledger.v1.FollowEvent.
 * Use `create(FollowEventSchema)` to create a new message.
 */
export const FollowEventSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 31);
/**
 * Describes the message converge.ledger.v1.Replay.
 * Use `create(ReplaySchema)` to create a new message.
 */
export const ReplaySchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_ledger, 32);
/**
 * Errors are as described for converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.LedgerService
 */
export const LedgerService = /*@__PURE__*/ serviceDesc(file_converge_ledger_v1_ledger, 0);
