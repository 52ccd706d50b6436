import type { Transport } from "@connectrpc/connect";
import type { AddressRotation } from "./addresses.ts";
import { CallSender } from "./call-sender.ts";
import { defaultFetchCheck } from "./default-fetch.ts";
import type { LedgerClientOptions } from "./ledger-client.ts";
import { nodePost } from "./node-http.ts";
import { moduleLoader } from "./node-modules.ts";
import { withShortPath } from "./short-path.ts";

/** Returns `general` with the short path of Node and Bun, or undefined if the runtime or the options need fetch for every call. */
export function nodeTransport(
  general: Transport,
  { token, fetch, interceptors = [] }: Pick<LedgerClientOptions, "token" | "fetch" | "interceptors">,
  rotation: AddressRotation,
): Transport | undefined {
  const load = moduleLoader();
  if (load === undefined || fetch !== undefined || interceptors.length > 0) return undefined;
  if (!rotation.addresses.every(isPlainUrl)) return undefined;
  // Unlike setImmediate, this is not stopped by the fake timers of a program's tests.
  const schedule = (task: () => void): void => void load("node:timers/promises").scheduler.yield().then(task);
  const sender = new CallSender(nodePost(load), rotation);
  return withShortPath(general, { sender, token, isUsable: defaultFetchCheck(load), schedule });
}

/** Only fetch resolves an address against its page, and refuses one with a password. */
function isPlainUrl(address: string): boolean {
  if (!URL.canParse(address)) return false;
  const { username, password } = new URL(address);
  return username === "" && password === "";
}
