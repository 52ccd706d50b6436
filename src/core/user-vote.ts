/** The name of the thumbs of a chat's user, which the application passes on. They replace each other, whichever token gives them. */
export const userVoteName = "user-vote";

/** Of two thumbs on a message, the later replaces the earlier if this is equal. */
export function voterOf({
  author,
  name,
}: {
  readonly author: string;
  readonly name?: string | undefined;
}): string {
  return name === userVoteName ? userVoteName : `by ${author}`;
}
