import type { FrameworkFormat } from "../format.ts";
import { AiSdkReader } from "./reader.ts";
import { aiSdkEntry } from "./words.ts";

export const aiSdk: FrameworkFormat = {
  recognises: ({ key, metadata }) => key === "chunks" && "producer" in metadata && "batch" in metadata,
  Reader: AiSdkReader,
  wordsOf: aiSdkEntry,
};
