/**
 * The forms in which the responses of ReadConversation leave their task. Encoding them there leaves the main thread only a copy.
 *
 * @module
 */

import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { EmptySchema } from "@bufbuild/protobuf/wkt";
import { readable, readableTranscript } from "../../client/conversations.ts";
import { encodeUtf8, safeJson } from "../../core/utf8.ts";
import {
  type ReadConversationResponse,
  ReadConversationResponseSchema,
} from "../../gen/converge/ledger/v1/conversations_pb.ts";

export const responseForms = {
  message: (response: ReadConversationResponse): ReadConversationResponse => response,
  protobuf: (response: ReadConversationResponse): Uint8Array =>
    toBinary(ReadConversationResponseSchema, response),
  /** A piece of the transcript of plain HTTP, which `transcriptEnd` closes. The messages are its last field. */
  json: (response: ReadConversationResponse, isFirst: boolean): Uint8Array =>
    encodeUtf8(
      isFirst
        ? safeJson(readableTranscript([response])).slice(0, -"]}".length)
        : `,${safeJson(readable(response.messages)).slice(1, -1)}`,
    ),
};

export const transcriptEnd = "]}\n";

export type ResponseForm = keyof typeof responseForms;

export type Formed<Form extends ResponseForm> = ReturnType<(typeof responseForms)[Form]>;

/** Returns a message whose binary encoding is `bytes`. Its fields stay undecoded, as unknown ones. */
export function undecodedResponse(bytes: Uint8Array): ReadConversationResponse {
  const { $unknown = [] } = fromBinary(EmptySchema, bytes);
  return Object.assign(create(ReadConversationResponseSchema), { $unknown });
}
