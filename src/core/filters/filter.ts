/**
 * What a table of filters says, and how an interface reads it. The tables are in `tables.ts`.
 *
 * @module
 */

export type Interface = "command" | "http" | "mcp" | "javascript" | "python";

type CheckingInterface = Exclude<Interface, "mcp" | "python">;

/** A table has each filter under its name in JavaScript. */
export type FilterTable = Readonly<Record<string, Filter>>;

export interface Filter {
  /** `texts` is one text, or in JavaScript several. `repeated` is one or several everywhere. `list` is always a list. */
  readonly kind: "text" | "texts" | "repeated" | "list" | "flag" | "time";
  /** For the manual, and for each interface that has no words of its own. */
  readonly help: string;
  /** Its field in the request, if that has another name. False if the interfaces turn it into other filters. */
  readonly field?: string | false;
  /** The interfaces that have it; all by default. */
  readonly only?: readonly Interface[];
  /** The command and HTTP refuse other values themselves. The other interfaces leave that to the server. */
  readonly choices?: readonly string[];
  /** Of a flag that is not given; false by default. */
  readonly default?: boolean;
  /** The interfaces that refuse an empty text. MCP and Python have their own checks. */
  readonly refusesEmpty?: readonly CheckingInterface[];
  /** What such a refusal asks for; `a value` by default. */
  readonly wanted?: string;
  /** False if a count does not take it. */
  readonly isCounted?: false;
  readonly command?: Wording & {
    /** As in `--user <ID>`; `VALUE` by default. */
    readonly placeholder?: string;
    /** True if the command takes it as its argument. */
    readonly isArgument?: true;
  };
  readonly http?: Wording & {
    /** By default the name in the table, with underscores. */
    readonly name?: string;
    /** Wrong names, for which the refusal suggests this one. */
    readonly guesses?: readonly string[];
    /** The two values of a flag that is not written as `true` or `false`. */
    readonly words?: readonly [off: string, on: string];
  };
  readonly mcp?: Wording & { readonly maxLength?: number; readonly maxItems?: number };
}

interface Wording {
  readonly help?: string;
  /** The filter that it precedes in this interface, if it departs from the order of the table. */
  readonly before?: string;
}

/** A filter as one interface has it. */
export interface OfferedFilter extends Filter {
  /** Its name in the table. */
  readonly key: string;
  /** Its name in the interface; that of an option has no leading dashes. */
  readonly name: string;
}

/** The values of a table's filters, as far as they are given. Editors show the comments of the rows. */
export type FilterValues<Table extends FilterTable, Time = bigint> = {
  readonly [Key in keyof Table]?: GivenTypes<Time>[Table[Key]["kind"]] | undefined;
};

interface GivenTypes<Time> {
  text: string;
  texts: string | readonly string[];
  repeated: string | readonly string[];
  list: readonly string[];
  flag: boolean;
  time: Time;
}

/** The rows of a table that do not match `Mark`. */
export type Without<Table, Mark> = {
  readonly [Key in keyof Table as Table[Key] extends Mark ? never : Key]: Table[Key];
};

const separators = { command: "-", http: "_", mcp: "_", python: "_" } as const;

/** Returns the filters that an interface has, in its order and with its names and help. */
export function filtersOf(table: FilterTable, where: Interface): OfferedFilter[] {
  const wordingOf = (filter: Filter): Wording & { readonly name?: string } =>
    (where === "javascript" || where === "python" ? undefined : filter[where]) ?? {};
  const nameOf = (key: string): string =>
    where === "javascript" ? key : key.replaceAll(/[A-Z]/g, `${separators[where]}$&`).toLowerCase();
  const offered = Object.entries(table)
    .filter(([, { only }]) => only?.includes(where) ?? true)
    .map(([key, filter]) => {
      const { name = nameOf(key), help = filter.help } = wordingOf(filter);
      return { ...filter, key, name, help };
    });
  const placed = (before: string | undefined): OfferedFilter[] =>
    offered
      .filter((filter) => wordingOf(filter).before === before)
      .flatMap((filter) => [...placed(filter.key), filter]);
  return placed(undefined);
}

/** Collects the values that an interface was given, under their names in the table. */
export function valuesOf<Table extends FilterTable, Time = bigint>(
  table: Table,
  where: Interface,
  valueOf: (filter: OfferedFilter) => unknown,
): FilterValues<Table, Time> {
  const values = filtersOf(table, where).map((filter) => [filter.key, valueOf(filter)]);
  return Object.fromEntries(values) as FilterValues<Table, Time>;
}

/** Returns the first filter that is empty although the interface refuses that, and what to do about it. */
export function emptyFilterOf(
  table: FilterTable,
  where: CheckingInterface,
  valueOf: (filter: OfferedFilter) => unknown,
): { readonly name: string; readonly remedy: string } | undefined {
  const empty = filtersOf(table, where).find(
    (filter) => filter.refusesEmpty?.includes(where) === true && valueOf(filter) === "",
  );
  return empty && { name: empty.name, remedy: `give ${empty.wanted ?? "a value"}, or leave it out` };
}
