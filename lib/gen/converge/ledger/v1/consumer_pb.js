// Named positions of workers that follow many contexts.
import { fileDesc, messageDesc, serviceDesc } from "@bufbuild/protobuf/codegenv2";
/**
 * Describes the file converge/ledger/v1/consumer.proto.
 */
export const file_converge_ledger_v1_consumer = /*@__PURE__*/ fileDesc("CiFjb252ZXJnZS9sZWRnZXIvdjEvY29uc3VtZXIucHJvdG8SEmNvbnZlcmdlLmxlZGdlci52MSKIAQoIQ29uc3VtZXISDAoEbmFtZRgBIAEoCRIOCgZwcmVmaXgYAiABKAkSCwoDa2V5GAMgASgJEg4KBmN1cnNvchgEIAEoCRITCgtzYXZlZF9hdF9ucxgFIAEoBBIsCgNsYWcYBiABKAsyHy5jb252ZXJnZS5sZWRnZXIudjEuQ29uc3VtZXJMYWciRAoLQ29uc3VtZXJMYWcSDwoHZW50cmllcxgBIAEoBBITCgtsb3dlcl9ib3VuZBgCIAEoCBIPCgdzZWNvbmRzGAMgASgBIiIKEkdldENvbnN1bWVyUmVxdWVzdBIMCgRuYW1lGAEgASgJIkUKE0dldENvbnN1bWVyUmVzcG9uc2USLgoIY29uc3VtZXIYASABKAsyHC5jb252ZXJnZS5sZWRnZXIudjEuQ29uc3VtZXIiUAoTU2F2ZUNvbnN1bWVyUmVxdWVzdBIMCgRuYW1lGAEgASgJEg4KBnByZWZpeBgCIAEoCRILCgNrZXkYAyABKAkSDgoGY3Vyc29yGAQgASgJIhYKFFNhdmVDb25zdW1lclJlc3BvbnNlIjoKFExpc3RDb25zdW1lcnNSZXF1ZXN0EhMKC3N0YXJ0X2FmdGVyGAEgASgJEg0KBWxpbWl0GAIgASgNIlYKFUxpc3RDb25zdW1lcnNSZXNwb25zZRIvCgljb25zdW1lcnMYASADKAsyHC5jb252ZXJnZS5sZWRnZXIudjEuQ29uc3VtZXISDAoEbW9yZRgCIAEoCCIlChVEZWxldGVDb25zdW1lclJlcXVlc3QSDAoEbmFtZRgBIAEoCSIpChZEZWxldGVDb25zdW1lclJlc3BvbnNlEg8KB2RlbGV0ZWQYASABKAgyowMKD0NvbnN1bWVyU2VydmljZRJeCgtHZXRDb25zdW1lchImLmNvbnZlcmdlLmxlZGdlci52MS5HZXRDb25zdW1lclJlcXVlc3QaJy5jb252ZXJnZS5sZWRnZXIudjEuR2V0Q29uc3VtZXJSZXNwb25zZRJhCgxTYXZlQ29uc3VtZXISJy5jb252ZXJnZS5sZWRnZXIudjEuU2F2ZUNvbnN1bWVyUmVxdWVzdBooLmNvbnZlcmdlLmxlZGdlci52MS5TYXZlQ29uc3VtZXJSZXNwb25zZRJkCg1MaXN0Q29uc3VtZXJzEiguY29udmVyZ2UubGVkZ2VyLnYxLkxpc3RDb25zdW1lcnNSZXF1ZXN0GikuY29udmVyZ2UubGVkZ2VyLnYxLkxpc3RDb25zdW1lcnNSZXNwb25zZRJnCg5EZWxldGVDb25zdW1lchIpLmNvbnZlcmdlLmxlZGdlci52MS5EZWxldGVDb25zdW1lclJlcXVlc3QaKi5jb252ZXJnZS5sZWRnZXIudjEuRGVsZXRlQ29uc3VtZXJSZXNwb25zZWIGcHJvdG8z");
/**
 * Describes the message converge.ledger.v1.Consumer.
 * Use `create(ConsumerSchema)` to create a new message.
 */
export const ConsumerSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 0);
/**
 * Describes the message converge.ledger.v1.ConsumerLag.
 * Use `create(ConsumerLagSchema)` to create a new message.
 */
export const ConsumerLagSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 1);
/**
 * Describes the message converge.ledger.v1.GetConsumerRequest.
 * Use `create(GetConsumerRequestSchema)` to create a new message.
 */
export const GetConsumerRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 2);
/**
 * Describes the message converge.ledger.v1.GetConsumerResponse.
 * Use `create(GetConsumerResponseSchema)` to create a new message.
 */
export const GetConsumerResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 3);
/**
 * Describes the message converge.ledger.v1.SaveConsumerRequest.
 * Use `create(SaveConsumerRequestSchema)` to create a new message.
 */
export const SaveConsumerRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 4);
/**
 * Describes the message converge.ledger.v1.SaveConsumerResponse.
 * Use `create(SaveConsumerResponseSchema)` to create a new message.
 */
export const SaveConsumerResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 5);
/**
 * Describes the message converge.ledger.v1.ListConsumersRequest.
 * Use `create(ListConsumersRequestSchema)` to create a new message.
 */
export const ListConsumersRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 6);
/**
 * Describes the message converge.ledger.v1.ListConsumersResponse.
 * Use `create(ListConsumersResponseSchema)` to create a new message.
 */
export const ListConsumersResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 7);
/**
 * Describes the message converge.ledger.v1.DeleteConsumerRequest.
 * Use `create(DeleteConsumerRequestSchema)` to create a new message.
 */
export const DeleteConsumerRequestSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 8);
/**
 * Describes the message converge.ledger.v1.DeleteConsumerResponse.
 * Use `create(DeleteConsumerResponseSchema)` to create a new message.
 */
export const DeleteConsumerResponseSchema = /*@__PURE__*/ messageDesc(file_converge_ledger_v1_consumer, 9);
/**
 * A worker reads its cursor, calls LedgerService/FollowContexts with it, and saves a newer one from time to time. There are no leases:
 * the last save wins. Scopes cover the name of a consumer as they cover a context id. Errors are as described for
 * converge.context.v1.ContextService. Servers of commits 093cc6e and 5327396 return UNIMPLEMENTED.
 *
 * @generated from service converge.ledger.v1.ConsumerService
 */
export const ConsumerService = /*@__PURE__*/ serviceDesc(file_converge_ledger_v1_consumer, 0);
