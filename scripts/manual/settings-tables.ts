/**
 * Makes the tables of docs/reference/configuration.md from the settings in src/system/config.
 *
 * @module
 */

import { configFileField, type Field, fields, type Scope } from "../../src/system/config.ts";
import { code, literal, table } from "./markdown.ts";

export function settingsTables(): Record<string, string> {
  return {
    "settings of the server": settingsTable("server"),
    "settings of the client": settingsTable("client"),
  };
}

function settingsTable(scope: Scope): string {
  const { flag, placeholder, description } = configFileField;
  const rows = fields.filter((field) => field.scope === scope).map(row);
  return table(["flag", "meaning"], [...rows, [code(`${flag} ${placeholder}`), description]]);
}

/** The placeholder of the flag, or the page's list of values, says as much as these. */
const obviousValues =
  /^(?:a file|a directory|any text|true or false|a URL with http or https|HOST:PORT with .*|HOST or HOST:PORT.*|the name of an HTTP header|a postgres:.*|a target and its limits|lan, wan, local)$/;

function row({ flag, kind, default: initial, description }: Field): string[] {
  const text = initial === undefined ? "" : kind.toText(initial);
  const value = kind.placeholder === undefined ? "" : ` ${kind.placeholder}`;
  const unit = kind.unit === undefined ? "" : ` ${kind.unit}`;
  const accepts = obviousValues.test(kind.accepts) ? "" : ` (${kind.accepts}${unit})`;
  return [
    code(`${flag}${value}${kind.isList ? "..." : ""}`),
    `${literal(description + accepts)}${text === "" ? "" : `; default ${code(text)}`}`,
  ];
}
