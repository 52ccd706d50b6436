/**
 * One event of ADK as a message, as far as the event tells by itself.
 *
 * @module
 */

import { asObject, firstText, isJsonObject, type JsonObject } from "../../../core/json-values.ts";
import { dataPart, type Finish, type Message, type Part } from "../../message.ts";
import { partsOf, prose } from "../parts.ts";
import { finishNamed } from "../response/finish.ts";
import { callFactsOf } from "../response/response.ts";
import { timeNsOf } from "../values.ts";
import { objectsIn } from "../words.ts";

/** Its `agent` is the author, unless that is the user. It has no parts if the event only changes the state. */
export function eventMessage(event: JsonObject): Message {
  const { id, timestamp, actions, usage_metadata, finish_reason, model_version } = event;
  const summary = partsOf(asObject(asObject(asObject(actions)["compaction"])["compacted_content"])["parts"]);
  const reported = reportedFinishOf(event);
  const parts = [...eventParts(event, reported !== undefined), ...summary];
  const author = firstText(event["author"]) ?? "user";
  const isUser = author === "user" || isJsonObject(event["input_transcription"]);
  const timeNs = timeNsOf(timestamp);
  return {
    role: summary.length > 0 ? "summary" : roleOf(event, parts, isUser),
    parts,
    timeNs,
    ...callFactsOf({ usage_metadata, finish_reason }),
    ...(reported && { finish: reported }),
    model: firstText(model_version),
    agent: isUser ? undefined : author,
    originId: typeof id === "string" && id !== "" ? `${id} ${timeNs}` : undefined,
  };
}

function roleOf(event: JsonObject, parts: readonly Part[], isUser: boolean): string {
  const { content, node_info, model_version, usage_metadata } = event;
  if (parts[0]?.kind === "result" && !(isUser && parts.some(({ kind }) => kind === "text"))) return "tool";
  // A workflow passes the input of a node in the user's name.
  if (isUser) return event["author"] === "user" && asObject(node_info)["path"] ? "task" : "user";
  if (model_version !== undefined || usage_metadata !== undefined) return "assistant";
  const isOutput = parts.every((part) => part.kind === "data" && part.label === "output");
  return isOutput || asObject(content)["role"] === "user" ? "notice" : "assistant";
}

/** ADK reports an answer that is cut, filtered or empty as an error too, even if it has text. */
function reportedFinishOf({ error_code }: JsonObject): Finish | undefined {
  if (error_code === "MODEL_RETURNED_NO_CONTENT") return "empty";
  const finish = finishNamed(error_code);
  return finish === "length" || finish === "filtered" ? finish : undefined;
}

function eventParts(event: JsonObject, restatesFinish: boolean): Part[] {
  const { content, input_transcription, output_transcription, output, error_code, error_message } = event;
  const said = [
    ...objectsIn(asObject(content)["parts"]).flatMap(blockParts),
    ...[input_transcription, output_transcription].flatMap((spoken) =>
      prose("text", asObject(spoken)["text"]),
    ),
  ];
  const error = firstText(error_message, error_code);
  if (error !== undefined)
    return [
      ...said,
      { kind: "notice", text: error, ...(restatesFinish ? { restatesFinish } : { isError: true }) },
    ];
  return said.length > 0 || output === undefined || output === null ? said : [dataPart("output", output)];
}

function blockParts(block: JsonObject): Part[] {
  const { code } = asObject(block["executable_code"]);
  const { output } = asObject(block["code_execution_result"]);
  if (code !== undefined) return [dataPart("code", code)];
  return output === undefined ? partsOf(block) : [dataPart("output", output)];
}
