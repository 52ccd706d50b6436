export const userVoteName = "user-vote";
export function voterOf({ author, name, }) {
    return name === userVoteName ? userVoteName : `by ${author}`;
}
