import type { Served } from "../../../src/api/rpc/router.ts";
import { AccessService } from "../../../src/gen/converge/ledger/v1/access_pb.ts";
import { allScopes, scopeText } from "../../../src/record/access/scopes.ts";
import { type Listening, startListeners } from "../../support/ledger-listeners.ts";

/** Starts listeners that also tell a caller's rights, as the import of a chat table asks for them. */
export function startListenersWithRights(): Promise<Listening> {
  const whoAmI = (): object => ({ scopes: allScopes.map(scopeText) });
  const access = { service: AccessService, implementation: { whoAmI } } as unknown as Served;
  return startListeners({ services: () => [access] });
}
