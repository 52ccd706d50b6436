/**
 * What the entries of a LangGraph thread give away. A write has one change. A value has a whole channel. A checkpoint also has the
 * application's config, with any keys in it.
 *
 * @module
 */

import { sharedType } from "../../../adapters/langgraph/shared-value.ts";
import { idOf } from "../../../adapters/names.ts";
import type { Disclosure } from "../format.ts";

const bookkeeping = [
  /^state\.(?:branch|join):/,
  /^checkpoint\.(?:channel_versions|versions_seen|updated_channels|channel_values\.(?:branch|join):|v$|ts$)/,
  /^(?:values\.|metadata\.(?:parents\.|(?:source|step)$))/,
  /^(?:thread_id|checkpoint_ns|text_versions|entry\.(?:call|channel|idx|path|task|parent|time))$/,
];

/** The members of a checkpoint's metadata that LangGraph and LangChain write themselves. */
const ownMetadata =
  /^(?:source|step|parents|writes|counters_since_delta_snapshot|(?:thread|run|checkpoint)_id|checkpoint_ns|(?:lc|ls)_\w+|langgraph_(?:step|node|triggers|path|checkpoint_ns))$/;

export const disclosure: Disclosure = {
  subjectOf({ key, metadata }) {
    const [kind, , name = ""] = key.split(":");
    return kind === "write" ? metadata["channel"] : kind === "value" ? (idOf(name) ?? name) : undefined;
  },
  pathInSubject({ metadata }, path) {
    if (metadata["type"] !== sharedType) return path;
    if (path[0] === "value") return path.slice(1);
    return /^lists\.(?:path|keys)$/.test(path.join(".")) ? undefined : path;
  },
  isConfiguration: ({ key }, [member, name = ""]) =>
    key.startsWith("checkpoint:") && member === "metadata" && !ownMetadata.test(name),
  rankOf: ({ key }) => (key.startsWith("write:") ? 0 : key.startsWith("value:") ? 1 : 2),
  bookkeeping: new RegExp(bookkeeping.map(({ source }) => source).join("|")),
};
