import type { FrameworkFormat } from "../format.ts";
import { LangGraphReader } from "./reader.ts";
import { versionKinds } from "./store-words.ts";
import { langGraphEntry } from "./words.ts";

/** A thread is one context, with the namespaces of its subgraphs. */
export const langGraph: FrameworkFormat = {
  recognises: ({ key, metadata }) =>
    (key.startsWith("checkpoint:") && "id" in metadata) || (key.startsWith("write:") && "call" in metadata),
  isShared: ({ metadata }) => versionKinds.has(metadata["kind"] ?? "") && "version" in metadata,
  Reader: LangGraphReader,
  wordsOf: langGraphEntry,
};
