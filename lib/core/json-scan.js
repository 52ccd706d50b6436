const [quotation, backslash, comma, colon] = [0x22, 0x5c, 0x2c, 0x3a];
const [openBrace, closeBrace, openBracket, closeBracket] = [0x7b, 0x7d, 0x5b, 0x5d];
const [plus, minus, point, zero, nine] = [0x2b, 0x2d, 0x2e, 0x30, 0x39];
const plainCharacters = /[^"\\\0-\x1f]*/y;
const shortStringLength = 24;
const escapeSequence = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;
export function scanJson(text, depthMax) {
    const extent = scanValue(text, skipBlanks(text, 0), depthMax);
    expectEnd(text, extent.end);
    return extent;
}
export function* membersOf(text, depthMax) {
    let at = skipBlanks(text, after(text, skipBlanks(text, 0), openBrace, "{"));
    for (let isFirst = true; text.charCodeAt(at) !== closeBrace; isFirst = false) {
        if (!isFirst)
            at = skipBlanks(text, after(text, at, comma, "a comma or }"));
        const start = memberValueStart(text, at);
        const { end } = scanValue(text, start, depthMax);
        yield [JSON.parse(text.slice(at, stringEnd(text, at))), text.slice(start, end)];
        at = skipBlanks(text, end);
    }
    expectEnd(text, at + 1);
}
export function* itemsOf(text, depthMax) {
    let at = skipBlanks(text, after(text, skipBlanks(text, 0), openBracket, "["));
    for (let isFirst = true; text.charCodeAt(at) !== closeBracket; isFirst = false) {
        if (!isFirst)
            at = skipBlanks(text, after(text, at, comma, "a comma or ]"));
        const { end } = scanValue(text, at, depthMax);
        yield text.slice(at, end);
        at = skipBlanks(text, end);
    }
    expectEnd(text, at + 1);
}
export function scanValue(text, start, depthMax) {
    let closers = new Uint8Array(32);
    let depth = 0;
    for (let at = start, values = 1;; values += 1) {
        const first = text.charCodeAt(at);
        if (first === openBrace || first === openBracket) {
            if (depth >= depthMax)
                throw new RangeError(`the JSON is nested more than ${depthMax} levels deep`);
            if (depth === closers.length)
                closers = doubled(closers);
            const closer = first === openBrace ? closeBrace : closeBracket;
            at = skipBlanks(text, at + 1);
            if (text.charCodeAt(at) !== closer) {
                closers[depth] = closer;
                depth += 1;
                if (first === openBrace)
                    at = memberValueStart(text, at);
                continue;
            }
            at += 1;
        }
        else
            at = scalarEnd(text, at);
        for (; depth > 0; depth -= 1, at += 1) {
            at = skipBlanks(text, at);
            if (text.charCodeAt(at) !== closers[depth - 1])
                break;
        }
        if (depth === 0)
            return { end: at, values };
        const isInObject = closers[depth - 1] === closeBrace;
        at = skipBlanks(text, after(text, at, comma, isInObject ? "a comma or }" : "a comma or ]"));
        if (isInObject)
            at = memberValueStart(text, at);
    }
}
function doubled(bytes) {
    const larger = new Uint8Array(bytes.length * 2);
    larger.set(bytes);
    return larger;
}
function memberValueStart(text, start) {
    return skipBlanks(text, after(text, skipBlanks(text, stringEnd(text, start)), colon, "a colon"));
}
export function scalarEnd(text, start) {
    const first = text.charCodeAt(start);
    if (first === quotation)
        return stringEnd(text, start);
    if (first === minus || (first >= zero && first <= nine))
        return numberEnd(text, start);
    if (text.startsWith("true", start) || text.startsWith("null", start))
        return start + 4;
    if (text.startsWith("false", start))
        return start + 5;
    throw expected(text, start, "a value");
}
function stringEnd(text, start) {
    for (let at = after(text, start, quotation, "a name in double quotes");;) {
        const unit = text.charCodeAt(at);
        if (unit === quotation)
            return at + 1;
        if (unit === backslash) {
            escapeSequence.lastIndex = at;
            if (!escapeSequence.test(text))
                throw expected(text, at, "a valid escape");
            at = escapeSequence.lastIndex;
        }
        else if (!(unit >= 0x20))
            throw expected(text, at, "the end of the string");
        else if (at - start < shortStringLength)
            at += 1;
        else {
            plainCharacters.lastIndex = at;
            plainCharacters.test(text);
            at = plainCharacters.lastIndex;
        }
    }
}
function numberEnd(text, start) {
    let at = text.charCodeAt(start) === minus ? start + 1 : start;
    at = text.charCodeAt(at) === zero ? at + 1 : digitsEnd(text, at);
    if (text.charCodeAt(at) === point)
        at = digitsEnd(text, at + 1);
    if (text[at] !== "e" && text[at] !== "E")
        return at;
    const sign = text.charCodeAt(at + 1);
    return digitsEnd(text, sign === plus || sign === minus ? at + 2 : at + 1);
}
function digitsEnd(text, start) {
    let at = start;
    while (text.charCodeAt(at) >= zero && text.charCodeAt(at) <= nine)
        at += 1;
    if (at === start)
        throw expected(text, at, "a digit");
    return at;
}
export function skipBlanks(text, start) {
    for (let at = start;; at += 1) {
        const unit = text.charCodeAt(at);
        if (unit !== 0x20 && unit !== 0x0a && unit !== 0x0d && unit !== 0x09)
            return at;
    }
}
function after(text, at, unit, name) {
    if (text.charCodeAt(at) !== unit)
        throw expected(text, at, name);
    return at + 1;
}
function expectEnd(text, start) {
    const at = skipBlanks(text, start);
    if (at < text.length)
        throw expected(text, at, "the end");
}
function expected(text, at, token) {
    const place = at < text.length ? `at character ${at + 1}` : "at its end";
    return new SyntaxError(`the JSON is not valid: expected ${token} ${place}`);
}
