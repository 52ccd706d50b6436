import {
  encoded,
  encodeMessage,
  encodePushPull,
  encodeUserStream,
  nodeStatePrefix,
} from "../../../../src/cluster/swim/wire/message-codec.ts";
import { messageTypes, type StreamMessage } from "../../../../src/cluster/swim/wire/messages.ts";

/** Returns any message as it goes over a stream, also one that only other programs send. */
export function encodeStreamMessage(message: StreamMessage): Uint8Array {
  if (message.kind === "user") return encodeUserStream(message.bytes);
  if (message.kind === "error") return encoded(messageTypes.error, { Error: message.error });
  if (message.kind !== "push-pull") return encodeMessage(message);
  return encodePushPull(
    message,
    message.states.map((state) => ({ ...state, prefix: nodeStatePrefix(state) })),
  );
}
