const lengthMax = 12 * 1024;
export function bearerText(given) {
    if (given === undefined || given === null)
        return "";
    if (typeof given !== "string")
        throw new TypeError(`a token is text, and this is of type ${typeof given}`);
    const text = given.trim().replace(/^bearer +/i, "");
    if (text.length > lengthMax)
        throw new TypeError(`a token has at most ${lengthMax} characters, and this has ${text.length}`);
    const at = text.search(/[^!-~]/);
    if (at < 0)
        return text;
    throw new TypeError(`a token is one word of ASCII, and character ${at + 1} of this does not fit`);
}
