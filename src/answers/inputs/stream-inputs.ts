import { Code, ConnectError } from "@connectrpc/connect";
import type { ReadInputsRequest, ReadInputsResponse } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import type { ConversationCall } from "../conversation-call.ts";

export function streamInputs(
  _call: ConversationCall,
  _request: ReadInputsRequest,
): AsyncGenerator<ReadInputsResponse, void> {
  throw new ConnectError("this server cannot read inputs", Code.Unimplemented);
}
