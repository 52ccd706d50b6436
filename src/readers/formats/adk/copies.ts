import { unicodeEscape } from "../../../core/utf8.ts";
import type { Copies } from "../format.ts";

/** Returns the context of a session's user, up to `state` or `memory`. */
export function adkUserPrefixOf(id: string): string | undefined {
  const [, app, user] = /^(.+\/)sessions\/([^/]+)\/[^/]+$/s.exec(id) ?? [];
  return app && `${app}users/${user}/`;
}

/** Returns the application's prefix and the user's label, if the context is a user's state or memory. */
export function adkUserOf(contextId: string): { readonly app: string; readonly label: string } | undefined {
  const [, app, label = ""] = /^(.+\/)users\/([^/]+)\/(?:state|memory)$/s.exec(contextId) ?? [];
  return app === undefined ? undefined : { app, label };
}

/** Selects the memories that were made of a session. */
export function memoriesOf(id: string, name: string): Copies[] {
  const user = adkUserPrefixOf(id);
  if (user === undefined) return [];
  // The memory service hashes Python's JSON.
  const text = JSON.stringify([name]).replaceAll(/[^ -~]/g, unicodeEscape);
  return [
    { role: "memories", selection: { context: `${user}memory` }, digest: { field: "meta.session", text } },
  ];
}
