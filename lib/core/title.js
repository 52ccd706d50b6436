import { limits } from "./limits.js";
export function normalizedTitle(given) {
    return given.toWellFormed().replaceAll(/\s+/g, " ").trim();
}
export function faultOfTitle(title) {
    if (title.length > limits.titleLengthMax)
        return `title has ${title.length} characters, more than ${limits.titleLengthMax}`;
    return /\p{Cc}/u.test(title) ? "title has a control character" : undefined;
}
