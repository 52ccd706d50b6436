import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { isJson } from "../payload/is-json.ts";
import { isString, type Json, textOf } from "../../src/core/json-view.ts";
import { hasMembers, lineOf, membersOf, trimmed } from "../payload/json.ts";
import { Branch, Tree } from "../payload/tree.tsx";

/** A value with more members or bytes begins folded. */
const openMembersMax = 8;
const openTextBytesMax = 600;

/** The arguments or the result of a tool. */
export function Value({ of }: { readonly of: Json }): JSX.Element {
  return useMemo(() => {
    const json = unquoted(of);
    if (lineOf(json) === "") return <p class="muted">empty</p>;
    const isSmall = hasMembers(json)
      ? membersOf(json, 0, 0)[1] <= openMembersMax
      : json.length <= openTextBytesMax;
    return isSmall ? <Tree of={json} /> : <Branch of={json} />;
  }, [of]);
}

/** Frameworks often store a list or an object as a string. */
function unquoted(json: Json): Json {
  const text = isString(json) ? textOf(json) : "";
  return /^\s*[[{]/.test(text) && isJson(text) ? trimmed(new TextEncoder().encode(text)) : json;
}
