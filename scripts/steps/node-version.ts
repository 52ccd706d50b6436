import { manifest } from "./manifest.ts";

/** Such as 26. */
export const oldestNode: string = manifest.engines.node.replace(">=", "");

/** Ends this process if npm has started it under a Node that is too old. npm itself only warns, and only when it installs. */
export function requireNode(): void {
  const version = /^npm\/\S+ node\/v(\S+)/.exec(process.env["npm_config_user_agent"] ?? "")?.[1];
  if (version === undefined || Number.parseInt(version, 10) >= Number(oldestNode)) return;
  console.error(`Converge Ledger needs Node ${oldestNode} or later, and this is Node ${version}.`);
  process.exit(1);
}
