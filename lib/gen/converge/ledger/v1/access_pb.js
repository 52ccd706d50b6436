// Tokens: who may do what.
import { enumDesc, fileDesc, messageDesc, serviceDesc } from "@bufbuild/protobuf/codegenv2";
/**
 * Describes the file converge/ledger/v1/access.proto.
 */
export const file_converge_ledger_v1_access = /*@__PURE__*/ fileDesc("Ch9jb252ZXJnZS9sZWRnZXIvdjEvYWNjZXNzLnByb3RvEhJjb252ZXJnZS5sZWRnZXIudjEi3QEKCVRva2VuSW5mbxIKCgJpZBgBIAEoCRIMCgRuYW1lGAIgASgJEg4KBnNjb3BlcxgDIAMoCRItCgVzdGF0ZRgEIAEoDjIeLmNvbnZlcmdlLmxlZGdlci52MS5Ub2tlblN0YXRlEhQKDGlzc3VlZF9hdF9ucxgFIAEoBBIRCglpc3N1ZWRfYnkYBiABKAkSFQoNZXhwaXJlc19hdF9ucxgHIAEoBBIVCg1yZXZva2VkX2F0X25zGAggASgEEhAKCHNlcXVlbmNlGAkgASgEEg4KBmxpbWl0cxgKIAEoCSJdChFJc3N1ZVRva2VuUmVxdWVzdBIMCgRuYW1lGAEgASgJEg4KBnNjb3BlcxgCIAMoCRIaChJleHBpcmVzX2luX3NlY29uZHMYAyABKA0SDgoGbGltaXRzGAQgASgJIlAKEklzc3VlVG9rZW5SZXNwb25zZRINCgV0b2tlbhgBIAEoCRIrCgRpbmZvGAIgASgLMh0uY29udmVyZ2UubGVkZ2VyLnYxLlRva2VuSW5mbyI3ChFMaXN0VG9rZW5zUmVxdWVzdBITCgtzdGFydF9hZnRlchgBIAEoCRINCgVsaW1pdBgCIAEoDSJRChJMaXN0VG9rZW5zUmVzcG9uc2USLQoGdG9rZW5zGAEgAygLMh0uY29udmVyZ2UubGVkZ2VyLnYxLlRva2VuSW5mbxIMCgRtb3JlGAIgASgIIkkKElJldm9rZVRva2VuUmVxdWVzdBIKCgJpZBgBIAEoCRISCgppbl9zZWNvbmRzGAIgASgNEhMKC2Rlc2NlbmRhbnRzGAMgASgIIkIKE1Jldm9rZVRva2VuUmVzcG9uc2USKwoEaW5mbxgBIAEoCzIdLmNvbnZlcmdlLmxlZGdlci52MS5Ub2tlbkluZm8iDwoNV2hvQW1JUmVxdWVzdCJxCg5XaG9BbUlSZXNwb25zZRIKCgJpZBgBIAEoCRIMCgRuYW1lGAIgASgJEg4KBnNjb3BlcxgDIAMoCRIVCg1leHBpcmVzX2F0X25zGAQgASgEEg4KBmF1dGhvchgFIAEoCRIOCgZsaW1pdHMYBiABKAkiKAoSSXNzdWVUaWNrZXRSZXF1ZXN0EhIKCmNvbnRleHRfaWQYASABKAkiPAoTSXNzdWVUaWNrZXRSZXNwb25zZRIOCgZ0aWNrZXQYASABKAkSFQoNZXhwaXJlc19hdF9ucxgCIAEoBCpyCgpUb2tlblN0YXRlEhsKF1RPS0VOX1NUQVRFX1VOU1BFQ0lGSUVEEAASFQoRVE9LRU5fU1RBVEVfVkFMSUQQARIXChNUT0tFTl9TVEFURV9FWFBJUkVEEAISFwoTVE9LRU5fU1RBVEVfUkVWT0tFRBADMuQDCg1BY2Nlc3NTZXJ2aWNlElsKCklzc3VlVG9rZW4SJS5jb252ZXJnZS5sZWRnZXIudjEuSXNzdWVUb2tlblJlcXVlc3QaJi5jb252ZXJnZS5sZWRnZXIudjEuSXNzdWVUb2tlblJlc3BvbnNlEmAKCkxpc3RUb2tlbnMSJS5jb252ZXJnZS5sZWRnZXIudjEuTGlzdFRva2Vuc1JlcXVlc3QaJi5jb252ZXJnZS5sZWRnZXIudjEuTGlzdFRva2Vuc1Jlc3BvbnNlIgOQAgESXgoLUmV2b2tlVG9rZW4SJi5jb252ZXJnZS5sZWRnZXIudjEuUmV2b2tlVG9rZW5SZXF1ZXN0GicuY29udmVyZ2UubGVkZ2VyLnYxLlJldm9rZVRva2VuUmVzcG9uc2USVAoGV2hvQW1JEiEuY29udmVyZ2UubGVkZ2VyLnYxLldob0FtSVJlcXVlc3QaIi5jb252ZXJnZS5sZWRnZXIudjEuV2hvQW1JUmVzcG9uc2UiA5ACARJeCgtJc3N1ZVRpY2tldBImLmNvbnZlcmdlLmxlZGdlci52MS5Jc3N1ZVRpY2tldFJlcXVlc3QaJy5jb252ZXJnZS5sZWRnZXIudjEuSXNzdWVUaWNrZXRSZXNwb25zZWIGcHJvdG8z");
/**
 * Describes the message converge.ledger.v1.TokenInfo.
 * Use `create(TokenInfoSchema)` to create a new message.
 */
export const TokenInfoSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 0);
/**
 * Describes the message converge.ledger.v1.IssueTokenRequest.
 * Use `create(IssueTokenRequestSchema)` to create a new message.
 */
export const IssueTokenRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 1);
/**
 * Describes the message converge.ledger.v1.IssueTokenResponse.
 * Use `create(IssueTokenResponseSchema)` to create a new message.
 */
export const IssueTokenResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 2);
/**
 * Describes the message converge.ledger.v1.ListTokensRequest.
 * Use `create(ListTokensRequestSchema)` to create a new message.
 */
export const ListTokensRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 3);
/**
 * Describes the message converge.ledger.v1.ListTokensResponse.
 * Use `create(ListTokensResponseSchema)` to create a new message.
 */
export const ListTokensResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 4);
/**
 * Describes the message converge.ledger.v1.RevokeTokenRequest.
 * Use `create(RevokeTokenRequestSchema)` to create a new message.
 */
export const RevokeTokenRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 5);
/**
 * Describes the message converge.ledger.v1.RevokeTokenResponse.
 * Use `create(RevokeTokenResponseSchema)` to create a new message.
 */
export const RevokeTokenResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 6);
/**
 * Describes the message converge.ledger.v1.WhoAmIRequest.
 * Use `create(WhoAmIRequestSchema)` to create a new message.
 */
export const WhoAmIRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 7);
/**
 * Describes the message converge.ledger.v1.WhoAmIResponse.
 * Use `create(WhoAmIResponseSchema)` to create a new message.
 */
export const WhoAmIResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 8);
/**
 * Describes the message converge.ledger.v1.IssueTicketRequest.
 * Use `create(IssueTicketRequestSchema)` to create a new message.
 */
export const IssueTicketRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 9);
/**
 * Describes the message converge.ledger.v1.IssueTicketResponse.
 * Use `create(IssueTicketResponseSchema)` to create a new message.
 */
export const IssueTicketResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_access, 10);
/**
 * @generated from enum converge.ledger.v1.TokenState
 */
export var TokenState;
(function (TokenState) {
    /**
     * @generated from enum value: TOKEN_STATE_UNSPECIFIED = 0;
     */
    TokenState[TokenState["UNSPECIFIED"] = 0] = "UNSPECIFIED";
    /**
     * @generated from enum value: TOKEN_STATE_VALID = 1;
     */
    TokenState[TokenState["VALID"] = 1] = "VALID";
    /**
     * @generated from enum value: TOKEN_STATE_EXPIRED = 2;
     */
    TokenState[TokenState["EXPIRED"] = 2] = "EXPIRED";
    /**
     * @generated from enum value: TOKEN_STATE_REVOKED = 3;
     */
    TokenState[TokenState["REVOKED"] = 3] = "REVOKED";
})(TokenState || (TokenState = {}));
/**
 * Describes the enum converge.ledger.v1.TokenState.
 */
export const TokenStateSchema = /*@__PURE__*/ enumDesc(file_converge_ledger_v1_access, 0);
/**
 * Tokens are entries of the context converge-ledger/access, which every node follows. Calls send theirs in the header
 * "authorization: Bearer TOKEN". Errors are as described for converge.context.v1.ContextService.
 *
 * @generated from service converge.ledger.v1.AccessService
 */
export const AccessService = /*@__PURE__*/ serviceDesc(file_converge_ledger_v1_access, 0);
