import { unlessThrown } from "../core/unless-thrown.js";
export const userMetadataName = "user";
const idLengthMax = 1024;
const unstorable = /[\0\p{Surrogate}]/u;
export function userMetadata(user) {
    return user === undefined ? {} : { [userMetadataName]: user };
}
export function userText(id) {
    if (typeof id !== "string" && typeof id !== "bigint" && !Number.isSafeInteger(id))
        return undefined;
    const text = String(id);
    return text === "" || text.length > idLengthMax || unstorable.test(text) ? undefined : text;
}
export function givenUser(id) {
    const text = userText(id);
    if (text === undefined && (id ?? "") !== "")
        throw new TypeError(`userId is an unusable ${typeof id}: give a safe integer, a bigint, or valid text of at most ${idLengthMax} characters`);
    return text;
}
export function userResolver(option) {
    if (typeof option === "function")
        return (subject) => givenUser(option(subject));
    const user = givenUser(option);
    return () => user;
}
export function userIdIn(...holders) {
    for (const holder of holders) {
        const user = userText(memberOf(holder, "user_id")) ?? userText(memberOf(holder, "userId"));
        if (user !== undefined)
            return user;
    }
    return undefined;
}
export function userOfRunContext(context) {
    return userIdIn(context) ?? userText(memberOf(memberOf(context, "user"), "id"));
}
export function memberOf(holder, name) {
    if (typeof holder !== "object" || holder === null)
        return undefined;
    return unlessThrown(() => (holder instanceof Map ? holder.get(name) : Reflect.get(holder, name)));
}
