import type { Database, Statement } from "bun:sqlite";

/**
 * Makes `db` compile each statement at its first use. A store prepares more than a hundred, and most of the thousands of stores that
 * tests make use only a few.
 */
export function prepareLazily(db: Database): void {
  const prepare = db.prepare.bind(db);
  db.prepare = ((sql: string) => lazyStatement(() => prepare(sql))) as Database["prepare"];
}

function lazyStatement(prepare: () => Statement): Statement {
  let compiled: Statement | undefined;
  let safeIntegers: boolean | undefined;
  const setSafeIntegers = (value: boolean): Statement => {
    safeIntegers = value;
    compiled?.safeIntegers(value);
    return proxy;
  };
  const proxy = new Proxy({} as Statement, {
    get(_target, name) {
      if (name === "safeIntegers") return setSafeIntegers;
      if (compiled === undefined) {
        compiled = prepare();
        if (safeIntegers !== undefined) compiled.safeIntegers(safeIntegers);
      }
      const member: unknown = Reflect.get(compiled, name);
      return typeof member === "function" ? member.bind(compiled) : member;
    },
  });
  return proxy;
}
