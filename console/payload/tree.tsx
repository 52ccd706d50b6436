import type { JSX } from "preact";
import { Badge, Text } from "../shell/parts.tsx";
import { Fold, LongText, Paged } from "./bounded.tsx";
import { isString, type Json, lineLengthMax, textOf } from "../../src/core/json-view.ts";
import { hasMembers, lineOf, membersOf } from "./json.ts";

/** The members of a value, each folded to a line. */
export function Tree({ of, step = 100 }: { readonly of: Json; readonly step?: number }): JSX.Element {
  if (!hasMembers(of)) return <LongText of={of} read={textOf} />;
  return (
    <Paged
      of={of}
      step={step}
      show={(from, to) => {
        const [members, total] = membersOf(of, from, to);
        const names = members.map(([name], index) => (name ? lineOf(name) : `${from + index}`));
        const branches = members.map(([, value], index) => {
          const name = names[index] ?? "";
          const isRepeated = name.length <= lineLengthMax && names.indexOf(name) < index;
          return <Branch name={name} of={value} isRepeated={isRepeated} />;
        });
        return [branches, total];
      }}
    />
  );
}

interface BranchProps {
  readonly name?: string;
  readonly of: Json;
  readonly isRepeated?: boolean;
}

export function Branch({ name, of, isRepeated }: BranchProps): JSX.Element {
  const line = lineOf(of);
  const head = (
    <>
      {isRepeated && <Badge tone="warn">repeated name</Badge>}{" "}
      {name !== undefined && (
        <span class="json-name">
          <Text of={name} />:{" "}
        </span>
      )}
      <Text of={isString(of) ? JSON.stringify(line) : line} />
    </>
  );
  return (
    <div class="branch">
      {hasMembers(of) || line.length > lineLengthMax || line.includes("\n") ? (
        <Fold head={head}>
          <Tree of={of} />
        </Fold>
      ) : (
        <p>{head}</p>
      )}
    </div>
  );
}
