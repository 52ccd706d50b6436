// Messages of LedgerService/WalkCauses.
import { enumDesc, fileDesc, messageDesc } from "@bufbuild/protobuf/codegenv2";
import { file_converge_context_v1_context } from "../../context/v1/context_pb.js";
export const file_converge_ledger_v1_causes = /*@__PURE__*/ fileDesc("Ch9jb252ZXJnZS9sZWRnZXIvdjEvY2F1c2VzLnByb3RvEhJjb252ZXJnZS5sZWRnZXIudjEiegoRV2Fsa0NhdXNlc1JlcXVlc3QSEgoKY29udGV4dF9pZBgBIAEoCRIQCghzZXF1ZW5jZRgCIAEoBBIPCgdlZmZlY3RzGAMgASgIEg0KBWRlcHRoGAQgASgNEg0KBWxpbWl0GAUgASgNEhAKCGluZmVycmVkGAYgASgIIoQBChJXYWxrQ2F1c2VzUmVzcG9uc2USMAoHZW50cmllcxgBIAMoCzIfLmNvbnZlcmdlLmxlZGdlci52MS5MaW5rZWRFbnRyeRINCgVkZXB0aBgCIAEoDRINCgVsaW1pdBgDIAEoDRIMCgRnYXBzGAQgAygJEhAKCGluZmVycmVkGAUgASgIIuoCCgtMaW5rZWRFbnRyeRISCgpjb250ZXh0X2lkGAEgASgJEhAKCHNlcXVlbmNlGAIgASgEEhQKDGNvbnRlbnRfaGFzaBgDIAEoDBIsCgVzdGF0ZRgEIAEoDjIdLmNvbnZlcmdlLmxlZGdlci52MS5MaW5rU3RhdGUSDQoFZGVwdGgYBSABKA0SDQoFbGlua3MYBiADKA0SDAoEbW9yZRgHIAEoCBILCgNrZXkYCCABKAkSFgoOYXBwZW5kZWRfYXRfbnMYCSABKAQSDwoHbGFtcG9ydBgKIAEoBBIKCgJieRgLIAEoCRIPCgdleGNlcnB0GAwgASgJEisKBmVyYXNlZBgNIAEoCzIbLmNvbnZlcmdlLmNvbnRleHQudjEuRXJhc2VkEhAKCGluZmVycmVkGA4gAygNEgwKBHJvbGUYDyABKAkSDAoEdGV4dBgQIAEoCRIXCg9tZXNzYWdlX3RpbWVfbnMYESABKAQquwEKCUxpbmtTdGF0ZRIaChZMSU5LX1NUQVRFX1VOU1BFQ0lGSUVEEAASFQoRTElOS19TVEFURV9TVE9SRUQQARIVChFMSU5LX1NUQVRFX0VSQVNFRBACEhgKFExJTktfU1RBVEVfRk9SQklEREVOEAMSFgoSTElOS19TVEFURV9NSVNTSU5HEAQSFgoSTElOS19TVEFURV9ESUZGRVJTEAUSGgoWTElOS19TVEFURV9VTkFWQUlMQUJMRRAGQh1aG2NvbnZlcmdlL2xlZGdlci92MTtsZWRnZXJ2MWIGcHJvdG8z", [file_converge_context_v1_context]);
export const WalkCausesRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_causes, 0);
export const WalkCausesResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_causes, 1);
export const LinkedEntrySchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_causes, 2);
export var LinkState;
(function (LinkState) {
    LinkState[LinkState["UNSPECIFIED"] = 0] = "UNSPECIFIED";
    LinkState[LinkState["STORED"] = 1] = "STORED";
    LinkState[LinkState["ERASED"] = 2] = "ERASED";
    LinkState[LinkState["FORBIDDEN"] = 3] = "FORBIDDEN";
    LinkState[LinkState["MISSING"] = 4] = "MISSING";
    LinkState[LinkState["DIFFERS"] = 5] = "DIFFERS";
    LinkState[LinkState["UNAVAILABLE"] = 6] = "UNAVAILABLE";
})(LinkState || (LinkState = {}));
export const LinkStateSchema = /*@__PURE__*/ enumDesc(file_converge_ledger_v1_causes, 0);
