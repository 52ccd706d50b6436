/**
 * The labels of a run. In JavaScript, LangGraph stores neither its metadata nor its tags with a checkpoint.
 *
 * @module
 */

import type { RunnableConfig } from "@langchain/core/runnables";
import type { Labels } from "../../core/labels.ts";
import { MetadataLabels } from "../../core/metadata-labels.ts";

/** Older versions of LangGraph copy `configurable` into the metadata. Applications keep personal data there, which no saver stores. */
export function labelsOfRun({ metadata = {}, configurable, tags }: RunnableConfig): Labels | undefined {
  const labels = new MetadataLabels();
  for (const key in metadata) if (metadata[key] !== configurable?.[key]) labels.addMember(key, metadata[key]);
  labels.addTags(tags);
  return labels.labels();
}
