/**
 * The grammar of a command. One table gives its parser, its help, its completion, and the types of its values.
 *
 * @module
 */

import { Argument, Command, Option } from "commander";

export interface Grammar {
  readonly description: string;
  /** Replaces the line of usage that the arguments give. */
  readonly usage?: string;
  readonly arguments?: readonly ArgumentRow[];
  readonly options?: OptionTable;
  /** Follows the options in the help. */
  readonly examples?: string;
  /** Set if the call takes as long as there is data: it has an hour unless `--timeout-ms` is given. */
  readonly takesLong?: boolean;
}

/** The syntax is `<NEEDED>`, `[OPTIONAL]` or `[MANY...]`. */
type ArgumentRow = readonly [syntax: string, help: string, details?: Pick<Details, "choices" | "default">];

/** The help text or the details of each option by its flags, such as `-n, --limit <N>`, in the order of the help. */
export type OptionTable = Readonly<Record<string, string | Details>>;

interface Details {
  readonly help: string;
  /** `before` is the result for an earlier use of the option, or the default. */
  parse?(this: void, text: string, before: unknown): unknown;
  readonly choices?: readonly string[];
  readonly default?: unknown;
  /** Stands for the default in the help, which cannot print a bigint. */
  readonly defaultText?: string;
  readonly required?: boolean;
  /** The names of the values that must not be given too. */
  readonly conflicts?: readonly string[];
  readonly implies?: Readonly<Record<string, boolean>>;
}

export function parserOf(name: string, grammar: Grammar): Command {
  const command = new Command(name).description(grammar.description);
  if (grammar.usage !== undefined) command.usage(grammar.usage);
  if (grammar.examples !== undefined) command.addHelpText("after", grammar.examples);
  if (grammar.takesLong) command.setOptionValue("takesLong", true);
  for (const [syntax, help, { choices, default: initial } = {}] of grammar.arguments ?? []) {
    const argument = new Argument(syntax, help).default(initial);
    command.addArgument(choices === undefined ? argument : argument.choices(choices));
  }
  for (const [flags, details] of Object.entries(grammar.options ?? {}))
    command.addOption(optionOf(flags, typeof details === "string" ? { help: details } : details));
  return command;
}

function optionOf(flags: string, details: Details): Option {
  const { help, parse, choices, defaultText, required = false, conflicts = [], implies } = details;
  const option = new Option(flags, help).default(details.default, defaultText).makeOptionMandatory(required);
  if (parse !== undefined) option.argParser(parse);
  if (choices !== undefined) option.choices(choices);
  if (implies !== undefined) option.implies(implies);
  return option.conflicts([...conflicts]);
}

/** The parsed arguments of a command, in order, and then its options. */
export type Given<G> = [...ArgumentValues<G extends { arguments: infer Rows } ? Rows : []>, OptionsOf<G>];

type ArgumentValues<Rows> = Rows extends readonly [infer Row extends ArgumentRow, ...infer Rest]
  ? [ArgumentValue<Row[0], Row[2]>, ...ArgumentValues<Rest>]
  : [];

type ArgumentValue<Syntax, More> = Syntax extends `${string}...${string}`
  ? string[]
  : ValueOf<More> | (Syntax extends `<${string}` ? never : More extends AlwaysSet ? never : undefined);

type AlwaysSet = { default: unknown } | { required: true };

/** The parsed options of a command. */
export type OptionsOf<G> = Values<G extends { options: infer Table } ? Table : object> & { json?: boolean };

/** The parsed values of a table of options, by their names in camel case. */
export type Values<Table> = Partial<AllValues<Table>> & AllValues<WithValue<Table>>;

type WithValue<Table> = {
  [Flags in keyof Table as Table[Flags] extends AlwaysSet ? Flags : never]: Table[Flags];
};

type AllValues<Table> = {
  readonly [Flags in keyof Table as NameOf<Flags>]: Flags extends `${string}>`
    ? ValueOf<Table[Flags]>
    : boolean;
};

type ValueOf<More> = More extends Parsed<infer Value> ? Value : string;

type Parsed<Value> = { parse(...given: never[]): Value } | { choices: readonly Value[] };

/** The name comes from the last flag, without its placeholder. */
type NameOf<Flags> = Flags extends `${string}, ${infer Last}`
  ? NameOf<Last>
  : Flags extends `--${infer Name}`
    ? CamelCase<Positive<Name extends `${infer Word} <${string}` ? Word : Name>>
    : never;

type Positive<Name> = Name extends `no-${infer Negated}` ? Negated : Name;

type CamelCase<Name> = Name extends `${infer A}-${infer B}` ? `${A}${Capitalize<CamelCase<B>>}` : Name;
