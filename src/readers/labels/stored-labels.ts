/**
 * The labels of a stored entry.
 *
 * @module
 */

import { labelsMetadataName } from "../../adapters/labels.ts";
import { asList, asObject, type JsonObject } from "../../core/json-values.ts";
import { type Labels, splitLabel } from "../../core/labels.ts";
import { MetadataLabels } from "../../core/metadata-labels.ts";
import { embeddedJson } from "../../core/payload.ts";
import type { Sample } from "../formats/format.ts";
import { LabelPool } from "./label-pool.ts";

export class StoredLabels {
  readonly #pool = new LabelPool();
  #lastRecorded: { readonly text: string; readonly labels: unknown } | undefined;

  get keptBytes(): number {
    return this.#pool.keptBytes;
  }

  /** The labels that an adapter has recorded come first. Each source is an object of metadata, or a list of `name=value`. */
  of({ metadata }: Pick<Sample, "metadata">, ...sources: readonly unknown[]): Labels | undefined {
    const labels = new MetadataLabels();
    for (const source of [this.#recorded(metadata[labelsMetadataName]), ...sources]) {
      labels.addMembers(asObject(source));
      for (const label of asList(source)) {
        if (typeof label !== "string" || !label.includes("=")) continue;
        const { name, value } = splitLabel(label);
        labels.addMember(name, value);
      }
    }
    return this.#pool.shared(labels.labels());
  }

  #recorded(text: string | undefined): unknown {
    if (text === undefined) return undefined;
    if (text !== this.#lastRecorded?.text) this.#lastRecorded = { text, labels: embeddedJson(text) };
    return this.#lastRecorded.labels;
  }
}

/** Returns the members in which a payload of the application may have labels. */
export function labelSourcesIn({ labels, metadata, tags }: JsonObject): unknown[] {
  return [labels, metadata, tags === undefined ? undefined : { tags }];
}
