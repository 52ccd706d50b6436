import type { FrameworkFormat } from "../format.ts";
import { asObject, firstText, parseJson } from "../values.ts";
import { PydanticAiReader } from "./reader.ts";
import { pydanticAiEntry } from "./words.ts";

const decoder = new TextDecoder();

/** The conversation store and the step store share their prefix, and the ids of conversations. */
export const pydanticAi: FrameworkFormat = {
  recognises: ({ key, payload }) =>
    /^message:[\da-f-]{36,64}$/.test(key) && decoder.decode(payload.subarray(0, 9)) === '{"parent"',
  Reader: PydanticAiReader,
  wordsOf: pydanticAiEntry,
  layout: {
    ownerOf(contextId, { key, payload }) {
      const [prefix, folder, name] = partsOf(contextId);
      if (folder === "histories") return { prefix: `${prefix}conversations/${name}` };
      const isOfRun = folder === "runs" && /^(?:run|event|snapshot)$/.test(key);
      const id = isOfRun ? firstText(asObject(parseJson(payload))["conversation_id"]) : undefined;
      return id === undefined ? undefined : { prefix: `${prefix}histories/`, id };
    },
    candidatesOf(contextId) {
      const [prefix, folder, name] = partsOf(contextId);
      return folder === "conversations" ? [{ contextId: `${prefix}histories/${name}`, role: "history" }] : [];
    },
    pointerIn(contextId, { metadata: { run = "" } }) {
      const [prefix, folder] = partsOf(contextId);
      const isPointer = folder === "histories" && /^[\w.%~-]{1,256}$/.test(run);
      return isPointer ? { contextId: `${prefix}runs/${run}`, role: "run" } : undefined;
    },
  },
};

function partsOf(contextId: string): [prefix: string, folder: string, name: string] {
  const [, prefix = "", folder = "", name = ""] =
    /^(.*)(conversations|histories|runs)\/([^/]+)$/s.exec(contextId) ?? [];
  return [prefix, folder, name];
}
