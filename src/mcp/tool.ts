/**
 * What a tool is made of. One table of parameters gives the schema that models see, and checks what they send.
 *
 * @module
 */

import type { Tool as Definition } from "@modelcontextprotocol/server";
import type { LedgerClient } from "../client/index.ts";
import { type LedgerError, quote } from "../core/errors.ts";
import { refused } from "../core/reasons.ts";

export interface Call {
  readonly client: LedgerClient;
  /** Set where one process has several callers. */
  readonly callerId?: string;
  /** Fires when the caller cancels. */
  readonly signal: AbortSignal;
  /** Fires when the process stops: a tool that waits answers with what it has. */
  readonly stopping: AbortSignal;
}

export interface Tool {
  readonly definition: Definition;
  run(given: Readonly<Record<string, unknown>>, call: Call): Promise<object>;
}

type Parameter = { description: string } & (
  | { type: "string"; default?: string; maxLength?: number }
  | { type: "integer"; default?: number; minimum: number; maximum?: number }
);

type Arguments<Table extends Record<string, Parameter>, Needed> = {
  readonly [Name in keyof Table]:
    | (Table[Name]["type"] extends "string" ? string : number)
    | (Name extends Needed ? never : Table[Name] extends { default: unknown } ? never : undefined);
};

export function tool<Table extends Record<string, Parameter>, Needed extends string = never>(
  about: Omit<Definition, "inputSchema"> & { readonly properties: Table; readonly required?: Needed[] },
  run: (values: Arguments<Table, Needed>, call: Call) => Promise<object>,
): Tool {
  const { properties, required = [], ...rest } = about;
  return {
    definition: {
      ...rest,
      inputSchema: { type: "object", properties, required, additionalProperties: false },
    },
    async run(given, call) {
      const unknown = Object.keys(given).find((name) => !Object.hasOwn(properties, name));
      if (unknown !== undefined)
        throw wrongArgument(quote(unknown), "is unknown", `use ${Object.keys(properties).join(", ")}`);
      const values = Object.fromEntries(
        Object.entries(properties).map(([name, parameter]) => [name, valueOf(name, parameter, given[name])]),
      );
      const missing = required.find((name) => values[name] === undefined);
      if (missing !== undefined) throw wrongArgument(missing, "is missing or empty", "give it a value");
      return await run(values as Arguments<Table, Needed>, call);
    },
  };
}

/** Models often send null or "" for what they leave out, and digits in quotes. */
function valueOf(name: string, parameter: Parameter, given: unknown): string | number | undefined {
  if (given === undefined || given === null || given === "") return parameter.default;
  const wrong = (remedy: string): LedgerError =>
    wrongArgument(name, `is ${quote(typeof given === "string" ? given : JSON.stringify(given))}`, remedy);
  if (parameter.type === "string") {
    const { maxLength = Infinity } = parameter;
    if (typeof given !== "string" || !given.isWellFormed()) throw wrong("give a string of valid Unicode");
    if (given.length > maxLength) throw wrong(`give at most ${maxLength} characters`);
    return given;
  }
  const { minimum, maximum = Number.MAX_SAFE_INTEGER } = parameter;
  const value = typeof given === "string" && /^\d+$/.test(given) ? Number(given) : given;
  if (typeof value === "number" && Number.isInteger(value) && value >= minimum && value <= maximum)
    return value;
  throw wrong(`give a whole number from ${minimum} to ${maximum}`);
}

export function wrongArgument(field: string, fault: string, remedy: string): LedgerError {
  return refused("PARAMETER_INVALID", `the argument ${field} ${fault}`, { field, remedy });
}
