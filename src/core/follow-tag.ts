/**
 * The encoding of a page of FollowContexts, which the server writes and the client reads directly.
 *
 * @module
 */

/** Field numbers with their wire types. */
export const followTag = {
  event: 0x0a,
  entryEvent: 0x0a,
  cursor: 0x3a,
  contextId: 0x0a,
  entry: 0x12,
} as const;
