/** Clients cannot begin contexts whose ids begin like this. */
export const reservedPrefix = "converge-ledger/";
export const accessContextId = `${reservedPrefix}access`;
/** With the id of a token: the context that counts towards its totals. */
export const usagePrefix = `${reservedPrefix}usage/`;
/** With the origin of a log of logs: its trusted times. */
export const timestampsPrefix = `${reservedPrefix}timestamps/`;

/** How far periodic jobs have examined the contexts of a large ledger. */
export const progressContextId = `${reservedPrefix}progress`;

/** The links from the erased halves of chats to those that stay, and from users to their unconfirmed erasures. */
export const halvesContextId = `${reservedPrefix}halves`;

/** The recent erasures on request, by which the server recognises late traces. */
export const lateContextId = `${reservedPrefix}late`;

/** The key that seals the users in those two contexts. */
export const secretContextId = `${reservedPrefix}secret`;

/** The operator's own prices of models. */
export const pricesContextId = `${reservedPrefix}prices`;

/** The operator's own names of attributes. */
export const attributesContextId = `${reservedPrefix}attributes`;

/** The first project of Phoenix that each service has sent. */
export const projectsContextId = `${reservedPrefix}projects`;

/** Tells if only the server writes a context, whatever scopes a caller has. */
export function isOwnContext(contextId: string): boolean {
  return contextId === halvesContextId || contextId === lateContextId || isNeverErased(contextId);
}

export function isNeverErased(contextId: string): boolean {
  return (
    contextId === accessContextId ||
    contextId === `${reservedPrefix}backups` ||
    contextId === progressContextId ||
    contextId === pricesContextId ||
    contextId === attributesContextId ||
    contextId === projectsContextId ||
    contextId === secretContextId ||
    contextId.startsWith(usagePrefix) ||
    contextId.startsWith(timestampsPrefix)
  );
}
