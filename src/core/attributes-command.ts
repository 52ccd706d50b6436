import { commandLine } from "./command-line.ts";

/** As the message `ServiceAttributes`, or `Sender` with its proposal. */
interface Target {
  readonly service: string;
  readonly prefix: string;
  readonly names?: readonly { readonly fact: string; readonly attribute: string }[];
}

/** Returns the words of the command `attributes`. A stored name must not pass for a flag. */
export function attributesWords(
  action: "set" | "regroup",
  { service, prefix, names = [] }: Target,
  further: readonly string[] = [],
): string[] {
  const flags = [
    ...(prefix === "" ? [] : ["--prefix", prefix]),
    ...names.flatMap(({ fact, attribute }) => [`--${fact.replaceAll("_", "-")}`, attribute]),
    ...further,
  ];
  const rest = service.startsWith("-") ? [...flags, "--", service] : [service, ...flags];
  return ["converge-ledger", "attributes", action, ...rest];
}

export function attributesCommand(action: "set" | "regroup", target: Target): string {
  return commandLine(attributesWords(action, target));
}
