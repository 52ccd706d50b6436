/**
 * How the pass of a caller, which the listeners get from their gate, travels on the general path.
 *
 * @module
 */

import type { DescMethod } from "@bufbuild/protobuf";
import {
  type ContextValues,
  createContextKey,
  createContextValues,
  type Interceptor,
} from "@connectrpc/connect";
import type { UniversalHandlerFn } from "@connectrpc/connect/protocol";
import type { Pass } from "../../record/access/pass.ts";
import { methodRights, type Right } from "../../record/access/rights.ts";
import { assert } from "../../core/assert.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { toConnectError } from "./connect-error.ts";

export const passKey = createContextKey<Pass | undefined>(undefined);
/** Ends a stream whose caller is no longer accepted. */
const cutKey = createContextKey<AbortController | undefined>(undefined);

/** Returns the pass of the call that a service answers. */
export function passOf({ values }: { readonly values: ContextValues }): Pass {
  const pass = values.get(passKey);
  assert(pass !== undefined, "every call has passed a gate");
  return pass;
}

/** Returns the ledger as far as the caller may use it. */
export function ledgerOf(context: { readonly values: ContextValues }): LedgerApi {
  return passOf(context).ledger;
}

export function rightOf({ parent, name }: DescMethod): Right {
  const right = methodRights[parent.typeName]?.[name];
  if (right === undefined) throw new Error(`${parent.typeName}/${name} has no row in access/rights.ts`);
  return right;
}

/** Returns a handler whose calls are those of one caller. */
export function withPass(handler: UniversalHandlerFn, method: DescMethod, pass: Pass): UniversalHandlerFn {
  return (request) => {
    const contextValues = (request.contextValues ?? createContextValues()).set(passKey, pass);
    if (method.methodKind === "unary" || pass.caller.id === "" || rightOf(method).first === "public")
      return handler({ ...request, contextValues });
    const { signal } = request;
    const cut = new AbortController();
    if (signal.aborted) cut.abort(signal.reason);
    else signal.addEventListener("abort", () => cut.abort(signal.reason));
    return handler({ ...request, contextValues: contextValues.set(cutKey, cut), signal: cut.signal });
  };
}

/** Asks for what each request message needs, ends streams with their credential, and logs what was asked for once it is given. */
export const guardCalls: Interceptor = (next) => async (request) => {
  const { contextValues: values, signal } = request;
  const pass = passOf({ values });
  const { first, of } = rightOf(request.method);
  const { reads } = pass;
  const check = (message: object): void => {
    pass.demand(of?.(message) ?? first);
    reads?.asked(reads.method.subjectsOf?.(message) ?? []);
  };
  if (!request.stream) {
    check(request.message);
    const response = await next(request);
    reads?.answered();
    return response;
  }
  const cut = values.get(cutKey);
  // The signal fires at every end of a call, also a good one.
  if (cut !== undefined && !signal.aborted)
    signal.addEventListener(
      "abort",
      pass.whileValid((refusal) => cut.abort(toConnectError(refusal))),
    );
  const isChecked = of !== undefined || reads !== undefined;
  const response = await next(isChecked ? { ...request, message: checked(request.message, check) } : request);
  if (reads === undefined || !response.stream) return response;
  const log = (message: object): void => (isProgress(message) ? undefined : reads.answered());
  return { ...response, message: checked(response.message, log) };
};

/** Erasures and exports send signs of life before they know whether they are refused. */
function isProgress({ event }: { readonly event?: { readonly case?: string } }): boolean {
  return event !== undefined && (event.case === undefined || event.case === "examined");
}

async function* checked<T>(messages: AsyncIterable<T>, check: (message: T) => void): AsyncGenerator<T> {
  for await (const message of messages) {
    check(message);
    yield message;
  }
}
