/**
 * The labels of a run. In JavaScript, LangGraph stores neither its metadata nor its tags with a checkpoint.
 *
 * @module
 */

import type { RunnableConfig } from "@langchain/core/runnables";
import type { Labels } from "../../core/labels.ts";
import { MetadataLabels } from "../../core/metadata-labels.ts";

export function labelsOfRun({ metadata = {}, tags }: RunnableConfig): Labels | undefined {
  const labels = new MetadataLabels();
  labels.addMembers(metadata);
  labels.addTags(tags);
  return labels.labels();
}
