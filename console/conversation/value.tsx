import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { ToolCall, ToolResult } from "../../src/readers/message.ts";
import type { Json } from "../../src/core/json-view.ts";
import { hasMembers, lineOf, membersOf, unquoted } from "../payload/json.ts";
import { Branch, Tree } from "../payload/tree.tsx";

/** A value with more members or bytes begins folded. */
const openMembersMax = 8;
const openTextBytesMax = 600;

/** The arguments or the result of a tool. */
export function Value({ of, isOpen }: { readonly of: Json; readonly isOpen: boolean }): JSX.Element {
  return useMemo(() => {
    const json = unquoted(of);
    if (lineOf(json) === "") return <p class="muted">empty</p>;
    const isSmall = hasMembers(json)
      ? membersOf(json, 0, 0)[1] <= openMembersMax
      : json.length <= openTextBytesMax;
    return isOpen || isSmall ? <Tree of={json} /> : <Branch of={json} />;
  }, [of]);
}

interface SidesProps {
  readonly call: ToolCall | undefined;
  readonly result: ToolResult | undefined;
  /** Large values begin unfolded too. */
  readonly isOpen?: boolean;
}

export function ToolSides({ call, result, isOpen = false }: SidesProps): JSX.Element {
  return (
    <div class="tool-sides">
      {call && (
        <div>
          <p class="remark">Arguments</p>
          <Value of={call.arguments} isOpen={isOpen} />
        </div>
      )}
      {result && (
        <div>
          {call && <p class="remark">Result</p>}
          <Value of={result.value} isOpen={isOpen} />
        </div>
      )}
    </div>
  );
}
