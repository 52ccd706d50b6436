import type { Transport } from "@connectrpc/connect";
import { createConnectTransport } from "@connectrpc/connect-web";
import { fetchFromAny, readAddresses } from "./addresses.ts";
import { explainForeignAnswers, withForeignAnswers } from "./foreign-answer.ts";
import type { LedgerClientOptions } from "./ledger-client.ts";
import { guardInterceptors } from "./program-error.ts";
import { sendToken } from "./token.ts";

/** Returns what makes one attempt of a call. */
export function ledgerTransport(
  options: Pick<LedgerClientOptions, "url" | "token" | "fetch" | "interceptors">,
): Transport {
  const addresses = readAddresses(options.url);
  return createConnectTransport({
    baseUrl: addresses[0],
    useBinaryFormat: true,
    interceptors: [
      explainForeignAnswers,
      sendToken(options.token),
      ...guardInterceptors(options.interceptors ?? []),
    ],
    fetch: withForeignAnswers(fetchFromAny(addresses, options.fetch)) as typeof globalThis.fetch,
  });
}
