import { quote } from "../../core/errors.ts";
import { membersOf } from "../../core/json-scan.ts";
import { limits } from "../../core/limits.ts";

/** The fields of a record, as JSON. A record that is no object has none. */
export class Fields {
  readonly members: ReadonlyMap<string, string>;
  #byLooseName: Map<string, string> | undefined;

  constructor(json: string) {
    this.members = new Map(json.startsWith("{") ? membersOf(json, limits.jsonDepthMax) : []);
  }

  /** Returns a string, number or boolean as text; undefined for any other value and for blank text. Dots lead into objects. */
  text(path: string): string | undefined {
    const json = this.members.get(path);
    if (json !== undefined) return textOf(json);
    const dot = path.indexOf(".");
    const inner = dot === -1 ? undefined : this.members.get(path.slice(0, dot));
    return inner === undefined ? undefined : new Fields(inner).text(path.slice(dot + 1));
  }

  /** Like `text`, but throws an Error that names the flag and the fields that exist. */
  required(path: string, flag: string): string {
    const text = this.text(path);
    if (text !== undefined) return text;
    const names = [...this.members.keys()].slice(0, 20).map((name) => quote(name));
    const known = names.length === 0 ? "no fields" : `the fields ${names.join(", ")}`;
    throw new Error(`${flag} ${quote(path)} has no text or number in this record, which has ${known}`);
  }

  /** Returns the texts of the fields with these names, which are in lower case and without punctuation: `createdat`. */
  usual(names: readonly string[]): string[] {
    if (this.#byLooseName === undefined) {
      this.#byLooseName = new Map();
      for (const [name, json] of this.members)
        this.#byLooseName.set(
          /[^a-z]/.test(name) ? name.toLowerCase().replaceAll(/[ _@-]/g, "") : name,
          json,
        );
    }
    return names
      .map((name) => textOf(this.#byLooseName?.get(name) ?? "null"))
      .filter((text) => text !== undefined);
  }

  /** Returns the object without some of its members. */
  without(...names: readonly string[]): string {
    const kept = [...this.members].filter(([name]) => !names.includes(name));
    return `{${kept.map(([name, json]) => `${JSON.stringify(name)}:${json}`).join(",")}}`;
  }
}

function textOf(json: string): string | undefined {
  if (json === "null" || json.startsWith("{") || json.startsWith("[")) return undefined;
  const text = json.startsWith('"') ? (JSON.parse(json) as string) : json;
  return text.trim() === "" ? undefined : text;
}
