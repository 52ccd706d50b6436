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
  /^(?:thread_id|checkpoint_ns|text_versions|entry\.(?:call|channel|idx|path|task|parent))$/,
];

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
  rankOf: ({ key }) => (key.startsWith("write:") ? 0 : key.startsWith("value:") ? 1 : 2),
  bookkeeping: new RegExp(bookkeeping.map(({ source }) => source).join("|")),
};
