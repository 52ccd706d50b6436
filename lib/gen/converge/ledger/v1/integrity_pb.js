// Proofs that nothing was changed: roots, inclusion and consistency proofs, signed checkpoints.
import { enumDesc, fileDesc, messageDesc, serviceDesc } from "@bufbuild/protobuf/codegenv2";
import { file_converge_context_v1_context } from "../../context/v1/context_pb.js";
/**
 * Describes the file converge/ledger/v1/integrity.proto.
 */
export const file_converge_ledger_v1_integrity = /*@__PURE__*/ fileDesc("CiJjb252ZXJnZS9sZWRnZXIvdjEvaW50ZWdyaXR5LnByb3RvEhJjb252ZXJnZS5sZWRnZXIudjEiPAoUR2V0Q2hlY2twb2ludFJlcXVlc3QSEgoKY29udGV4dF9pZBgBIAEoCRIQCghub2RlX2xvZxgCIAEoCCJcChVHZXRDaGVja3BvaW50UmVzcG9uc2USEgoKY2hlY2twb2ludBgBIAEoCRIOCgZvcmlnaW4YAiABKAkSEQoJdHJlZV9zaXplGAMgASgEEgwKBHJvb3QYBCABKAwikgEKEkdldFRyZWVIZWFkUmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEhAKCG5vZGVfbG9nGAIgASgIEhYKCXRyZWVfc2l6ZRgDIAEoBEgAiAEBEjAKB3Byb2ZpbGUYBCABKA4yHy5jb252ZXJnZS5sZWRnZXIudjEuVHJlZVByb2ZpbGVCDAoKX3RyZWVfc2l6ZSI2ChNHZXRUcmVlSGVhZFJlc3BvbnNlEhEKCXRyZWVfc2l6ZRgBIAEoBBIMCgRyb290GAIgASgMIqkBChVQcm92ZUluY2x1c2lvblJlcXVlc3QSEgoKY29udGV4dF9pZBgBIAEoCRIQCghzZXF1ZW5jZRgCIAEoBBIWCgl0cmVlX3NpemUYAyABKARIAIgBARIwCgdwcm9maWxlGAQgASgOMh8uY29udmVyZ2UubGVkZ2VyLnYxLlRyZWVQcm9maWxlEhIKCmNoZWNrcG9pbnQYBSABKAhCDAoKX3RyZWVfc2l6ZSKDAQoWUHJvdmVJbmNsdXNpb25SZXNwb25zZRIyCgVwcm9vZhgBIAEoCzIjLmNvbnZlcmdlLmNvbnRleHQudjEuSW5jbHVzaW9uUHJvb2YSEQoJbGVhZl9oYXNoGAIgASgMEg4KBnJlY29yZBgDIAEoDBISCgpjaGVja3BvaW50GAQgASgJIpcBChdQcm92ZUNvbnNpc3RlbmN5UmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEhAKCG5vZGVfbG9nGAIgASgIEhIKCmZpcnN0X3NpemUYAyABKAQSGAoLc2Vjb25kX3NpemUYBCABKARIAIgBARIYChBrbm93bl9jaGVja3BvaW50GAUgASgJQg4KDF9zZWNvbmRfc2l6ZSJ8ChhQcm92ZUNvbnNpc3RlbmN5UmVzcG9uc2USEgoKZmlyc3Rfc2l6ZRgBIAEoBBISCgpmaXJzdF9yb290GAIgASgMEhMKC3NlY29uZF9zaXplGAMgASgEEhMKC3NlY29uZF9yb290GAQgASgMEg4KBmhhc2hlcxgFIAMoDCIpChNQcm92ZUNvbnRleHRSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkiowEKFFByb3ZlQ29udGV4dFJlc3BvbnNlEhIKCmdlbmVyYXRpb24YASABKAQSEQoJdHJlZV9zaXplGAIgASgEEgwKBHJvb3QYAyABKAwSDgoGcmVjb3JkGAQgASgMEjIKBXByb29mGAUgASgLMiMuY29udmVyZ2UuY29udGV4dC52MS5JbmNsdXNpb25Qcm9vZhISCgpjaGVja3BvaW50GAYgASgJIlEKFFByb3ZlQ29zaWduZWRSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkSEAoIc2VxdWVuY2UYAiABKAQSEwoLdW53aXRuZXNzZWQYAyABKAgiOQoVUHJvdmVDb3NpZ25lZFJlc3BvbnNlEhAKCGV2aWRlbmNlGAEgASgJEg4KBnBvbGljeRgCIAEoCSI8ChRWZXJpZnlDb250ZXh0UmVxdWVzdBISCgpjb250ZXh0X2lkGAEgASgJEhAKCG5vZGVfbG9nGAIgASgIIr8BChVWZXJpZnlDb250ZXh0UmVzcG9uc2USNgoIcHJvZ3Jlc3MYASABKAsyIi5jb252ZXJnZS5sZWRnZXIudjEuVmVyaWZ5UHJvZ3Jlc3NIABIyCgZkYW1hZ2UYAiABKAsyIC5jb252ZXJnZS5sZWRnZXIudjEuVmVyaWZ5RGFtYWdlSAASMgoGcmVzdWx0GAMgASgLMiAuY29udmVyZ2UubGVkZ2VyLnYxLlZlcmlmeVJlc3VsdEgAQgYKBHN0ZXAiMQoOVmVyaWZ5UHJvZ3Jlc3MSEAoIdmVyaWZpZWQYASABKAQSDQoFdG90YWwYAiABKAQiMAoMVmVyaWZ5RGFtYWdlEhAKCHNlcXVlbmNlGAEgASgEEg4KBmRldGFpbBgCIAEoCSJACgxWZXJpZnlSZXN1bHQSEQoJdHJlZV9zaXplGAEgASgEEgwKBHJvb3QYAiABKAwSDwoHZGFtYWdlZBgDIAEoBCI+ChZHZXRWZXJpZmllcktleXNSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkSEAoIbm9kZV9sb2cYAiABKAgiQAoXR2V0VmVyaWZpZXJLZXlzUmVzcG9uc2USDgoGb3JpZ2luGAEgASgJEhUKDXZlcmlmaWVyX2tleXMYAiADKAkqXAoLVHJlZVByb2ZpbGUSHAoYVFJFRV9QUk9GSUxFX1VOU1BFQ0lGSUVEEAASGAoUVFJFRV9QUk9GSUxFX1JGQzY5NjIQARIVChFUUkVFX1BST0ZJTEVfU0VFRBACMtwGChBJbnRlZ3JpdHlTZXJ2aWNlEmQKDUdldENoZWNrcG9pbnQSKC5jb252ZXJnZS5sZWRnZXIudjEuR2V0Q2hlY2twb2ludFJlcXVlc3QaKS5jb252ZXJnZS5sZWRnZXIudjEuR2V0Q2hlY2twb2ludFJlc3BvbnNlEmMKC0dldFRyZWVIZWFkEiYuY29udmVyZ2UubGVkZ2VyLnYxLkdldFRyZWVIZWFkUmVxdWVzdBonLmNvbnZlcmdlLmxlZGdlci52MS5HZXRUcmVlSGVhZFJlc3BvbnNlIgOQAgESZwoOUHJvdmVJbmNsdXNpb24SKS5jb252ZXJnZS5sZWRnZXIudjEuUHJvdmVJbmNsdXNpb25SZXF1ZXN0GiouY29udmVyZ2UubGVkZ2VyLnYxLlByb3ZlSW5jbHVzaW9uUmVzcG9uc2UScgoQUHJvdmVDb25zaXN0ZW5jeRIrLmNvbnZlcmdlLmxlZGdlci52MS5Qcm92ZUNvbnNpc3RlbmN5UmVxdWVzdBosLmNvbnZlcmdlLmxlZGdlci52MS5Qcm92ZUNvbnNpc3RlbmN5UmVzcG9uc2UiA5ACARJhCgxQcm92ZUNvbnRleHQSJy5jb252ZXJnZS5sZWRnZXIudjEuUHJvdmVDb250ZXh0UmVxdWVzdBooLmNvbnZlcmdlLmxlZGdlci52MS5Qcm92ZUNvbnRleHRSZXNwb25zZRJkCg1Qcm92ZUNvc2lnbmVkEiguY29udmVyZ2UubGVkZ2VyLnYxLlByb3ZlQ29zaWduZWRSZXF1ZXN0GikuY29udmVyZ2UubGVkZ2VyLnYxLlByb3ZlQ29zaWduZWRSZXNwb25zZRJmCg1WZXJpZnlDb250ZXh0EiguY29udmVyZ2UubGVkZ2VyLnYxLlZlcmlmeUNvbnRleHRSZXF1ZXN0GikuY29udmVyZ2UubGVkZ2VyLnYxLlZlcmlmeUNvbnRleHRSZXNwb25zZTABEm8KD0dldFZlcmlmaWVyS2V5cxIqLmNvbnZlcmdlLmxlZGdlci52MS5HZXRWZXJpZmllcktleXNSZXF1ZXN0GisuY29udmVyZ2UubGVkZ2VyLnYxLkdldFZlcmlmaWVyS2V5c1Jlc3BvbnNlIgOQAgFiBnByb3RvMw", [file_converge_context_v1_context]);
/**
 * Describes the message converge.ledger.v1.GetCheckpointRequest.
 * Use `create(GetCheckpointRequestSchema)` to create a new message.
 */
export const GetCheckpointRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 0);
/**
 * Describes the message converge.ledger.v1.GetCheckpointResponse.
 * Use `create(GetCheckpointResponseSchema)` to create a new message.
 */
export const GetCheckpointResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 1);
/**
 * Describes the message converge.ledger.v1.GetTreeHeadRequest.
 * Use `create(GetTreeHeadRequestSchema)` to create a new message.
 */
export const GetTreeHeadRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 2);
/**
 * Describes the message converge.ledger.v1.GetTreeHeadResponse.
 * Use `create(GetTreeHeadResponseSchema)` to create a new message.
 */
export const GetTreeHeadResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 3);
/**
 * Describes the message converge.ledger.v1.ProveInclusionRequest.
 * Use `create(ProveInclusionRequestSchema)` to create a new message.
 */
export const ProveInclusionRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 4);
/**
 * Describes the message converge.ledger.v1.ProveInclusionResponse.
 * Use `create(ProveInclusionResponseSchema)` to create a new message.
 */
export const ProveInclusionResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 5);
/**
 * Describes the message converge.ledger.v1.ProveConsistencyRequest.
 * Use `create(ProveConsistencyRequestSchema)` to create a new message.
 */
export const ProveConsistencyRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 6);
/**
 * Describes the message converge.ledger.v1.ProveConsistencyResponse.
 * Use `create(ProveConsistencyResponseSchema)` to create a new message.
 */
export const ProveConsistencyResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 7);
/**
 * Describes the message converge.ledger.v1.ProveContextRequest.
 * Use `create(ProveContextRequestSchema)` to create a new message.
 */
export const ProveContextRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 8);
/**
 * Describes the message converge.ledger.v1.ProveContextResponse.
 * Use `create(ProveContextResponseSchema)` to create a new message.
 */
export const ProveContextResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 9);
/**
 * Describes the message converge.ledger.v1.ProveCosignedRequest.
 * Use `create(ProveCosignedRequestSchema)` to create a new message.
 */
export const ProveCosignedRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 10);
/**
 * Describes the message converge.ledger.v1.ProveCosignedResponse.
 * Use `create(ProveCosignedResponseSchema)` to create a new message.
 */
export const ProveCosignedResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 11);
/**
 * Describes the message converge.ledger.v1.VerifyContextRequest.
 * Use `create(VerifyContextRequestSchema)` to create a new message.
 */
export const VerifyContextRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 12);
/**
 * Describes the message converge.ledger.v1.VerifyContextResponse.
 * Use `create(VerifyContextResponseSchema)` to create a new message.
 */
export const VerifyContextResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 13);
/**
 * Describes the message converge.ledger.v1.VerifyProgress.
 * Use `create(VerifyProgressSchema)` to create a new message.
 */
export const VerifyProgressSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 14);
/**
 * Describes the message converge.ledger.v1.VerifyDamage.
 * Use `create(VerifyDamageSchema)` to create a new message.
 */
export const VerifyDamageSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 15);
/**
 * Describes the message converge.ledger.v1.VerifyResult.
 * Use `create(VerifyResultSchema)` to create a new message.
 */
export const VerifyResultSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 16);
/**
 * Describes the message converge.ledger.v1.GetVerifierKeysRequest.
 * Use `create(GetVerifierKeysRequestSchema)` to create a new message.
 */
export const GetVerifierKeysRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 17);
/**
 * Describes the message converge.ledger.v1.GetVerifierKeysResponse.
 * Use `create(GetVerifierKeysResponseSchema)` to create a new message.
 */
export const GetVerifierKeysResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_integrity, 18);
/**
 * The shape of a tree.
 *
 * @generated from enum converge.ledger.v1.TreeProfile
 */
export var TreeProfile;
(function (TreeProfile) {
    /**
     * The same as TREE_PROFILE_RFC6962.
     *
     * @generated from enum value: TREE_PROFILE_UNSPECIFIED = 0;
     */
    TreeProfile[TreeProfile["UNSPECIFIED"] = 0] = "UNSPECIFIED";
    /**
     * @generated from enum value: TREE_PROFILE_RFC6962 = 1;
     */
    TreeProfile[TreeProfile["RFC6962"] = 1] = "RFC6962";
    /**
     * That of the first implementation: other leaves, other nodes, and a node without a sibling is paired with itself. Computed
     * from all entries on demand. Its roots count only together with their size.
     *
     * @generated from enum value: TREE_PROFILE_SEED = 2;
     */
    TreeProfile[TreeProfile["SEED"] = 2] = "SEED";
})(TreeProfile || (TreeProfile = {}));
/**
 * Describes the enum converge.ledger.v1.TreeProfile.
 */
export const TreeProfileSchema = /*@__PURE__*/ enumDesc(file_converge_ledger_v1_integrity, 0);
/**
 * Every context is a log: an RFC 6962 Merkle tree whose leaves are the content hashes of its entries. Each node has
 * one more log, the log of logs, with a leaf for each new size of a context, so that one checkpoint covers them all.
 *
 * Errors are as described for converge.context.v1.ContextService. For sizes and indexes that a log does not
 * have the calls return OUT_OF_RANGE, which names the newest.
 *
 * @generated from service converge.ledger.v1.IntegrityService
 */
export const IntegrityService = /*@__PURE__*/ serviceDesc(file_converge_ledger_v1_integrity, 0);
