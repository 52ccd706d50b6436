/**
 * The labels that a span or a log record has, whichever instrumentation wrote it.
 *
 * @module
 */

import { asList, asObject, type JsonObject, scalarText } from "../../../core/json-values.ts";
import type { Labels } from "../../../core/labels.ts";
import { attributeValue, metadataPrefixes, propertyPrefixes } from "./span-conversation.ts";
import { LabelPool } from "../../labels/label-pool.ts";
import { isLabelKey, MetadataLabels } from "../../../core/metadata-labels.ts";
import { decodedAttribute, factText } from "./attributes.ts";
import { namesOf } from "./dialects.ts";
import type { TelemetryRecord } from "./telemetry-record.ts";

/** In the order in which they decide a turn's environment and release. */
export interface SpanLabels {
  readonly ofAttributes: Labels | undefined;
  readonly ofResource: Labels | undefined;
  readonly ofMetadata: Labels | undefined;
}

/** By the key of metadata that means the same. The first attribute with a value counts. */
const attributesByKey = {
  environment: ["langfuse.environment", "deployment.environment.name", "deployment.environment"],
  release: ["langfuse.release", "service.version"],
  prompt_name: [
    "langfuse.observation.prompt.name",
    "langfuse.prompt.name",
    "gen_ai.prompt.name",
    "traceloop.prompt.key",
  ],
  prompt_version: [
    "langfuse.observation.prompt.version",
    "langfuse.prompt.version",
    "gen_ai.prompt.version",
    "traceloop.prompt.version",
    "llm.prompt_template.version",
    "langfuse.version",
  ],
  tags: [
    "tag.tags",
    "langfuse.trace.tags",
    "langfuse.tags",
    "lmnr.association.properties.tags",
    "mastra.tags",
  ],
};
const namedAttributes = Object.entries(attributesByKey).flatMap(([key, names]) =>
  names.map((name) => ({ key, name })),
);

/** OpenInference's converter for the AI SDK spreads the metadata under this prefix. LiteLLM has its own bookkeeping there. */
const barePrefix = "metadata.";
const spreadPrefixes = [
  ...propertyPrefixes,
  ...metadataPrefixes,
  "langfuse.trace.metadata.",
  "lmnr.association.properties.metadata.",
  "mastra.metadata.",
  barePrefix,
];
const spreadMetadata = new RegExp(`^(?:${spreadPrefixes.map((prefix) => RegExp.escape(prefix)).join("|")})`);

/** Codex and Datadog name the environment so. */
const envAttribute = "env";
const resourceNames = [...namedAttributes.map(({ name }) => name), envAttribute];

/** Equal labels of one conversation share their array. */
export class SpanLabelReader {
  readonly #pool = new LabelPool();
  /** Each record repeats its resource. */
  #resource: { readonly values: readonly unknown[]; readonly labels: Labels | undefined } | undefined;

  get keptBytes(): number {
    return this.#pool.keptBytes;
  }

  /** Returns undefined if the record has none. */
  read(record: TelemetryRecord): SpanLabels | undefined {
    const ofAttributes = this.#pool.shared(labelsOfAttributes(record.attributes));
    const ofResource = this.#ofResource(record.resourceAttributes);
    const ofMetadata = this.#pool.shared(labelsOfRunMetadata(record));
    return (ofAttributes ?? ofResource ?? ofMetadata) && { ofAttributes, ofResource, ofMetadata };
  }

  #ofResource(attributes: JsonObject): Labels | undefined {
    const known = this.#resource;
    if (known?.values.every((value, at) => value === attributes[resourceNames[at] ?? ""]))
      return known.labels;
    const labels = this.#pool.shared(labelsOfResource(attributes));
    this.#resource = { values: resourceNames.map((name) => attributes[name]), labels };
    return labels;
  }
}

function labelsOfAttributes(attributes: JsonObject): Labels | undefined {
  const labels = namedLabelsIn(attributes);
  const { "langsmith.span.tags": ofLangSmith, "logfire.tags": ofLogfire } = attributes;
  labels.addTags(typeof ofLangSmith === "string" ? ofLangSmith.split(", ") : ofLangSmith);
  // Logfire gives this tag to each call of a model.
  labels.addTags(asList(ofLogfire).filter((tag) => tag !== "LLM"));
  return labels.labels();
}

function labelsOfResource(attributes: JsonObject): Labels | undefined {
  const labels = namedLabelsIn(attributes);
  labels.addMember("environment", attributes[envAttribute]);
  return labels.labels();
}

function namedLabelsIn(attributes: JsonObject): MetadataLabels {
  const labels = new MetadataLabels();
  for (const { key, name } of namedAttributes)
    if (attributes[name] !== undefined) labels.addMember(key, attributeValue(attributes, name));
  return labels;
}

function labelsOfRunMetadata({
  attributes,
  hasOwnUser,
  ownConversation,
}: TelemetryRecord): Labels | undefined {
  const labels = new MetadataLabels();
  // The operator may have named any key as that of the user or the conversation.
  const ids = [hasOwnUser === true ? factText(attributes, "user") : undefined, ownConversation?.name];
  const add = (key: string, value: unknown): void => {
    // LangChain passes this colour of its console to the callbacks of each tool.
    if (!ids.includes(scalarText(value) ?? "") && !(key === "color" && value === "green"))
      labels.addMember(key, value);
  };
  for (const name of namesOf("runMetadata")) {
    const metadata = asObject(decodedAttribute(attributes, name));
    for (const key in metadata) add(key, metadata[key]);
  }
  for (const name in attributes) {
    const prefix = spreadMetadata.exec(name)?.[0];
    if (prefix === undefined || (prefix === barePrefix && isOfLiteLlm(attributes))) continue;
    const key = name.slice(prefix.length);
    if (isLabelKey(key)) add(key, attributeValue(attributes, name));
  }
  return labels.labels();
}

function isOfLiteLlm(attributes: JsonObject): boolean {
  return "metadata.user_api_key_hash" in attributes;
}
