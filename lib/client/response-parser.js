const textBytesMax = 64 * 1024;
export class ResponseParser {
    part = "head";
    keepsAlive = false;
    #receiver;
    #status = 0;
    #rawHeaders = [];
    #line = "";
    #textBytes = 0;
    #bytesLeft = 0;
    constructor(receiver) {
        this.#receiver = receiver;
    }
    read(bytes) {
        let at = 0;
        while (at < bytes.length && this.part !== "end")
            at = this.#bytesLeft > 0 ? this.#readBody(bytes, at) : this.#readText(bytes, at);
        if (at < bytes.length)
            this.keepsAlive = false;
    }
    #readBody(bytes, at) {
        const length = Math.min(this.#bytesLeft, bytes.length - at);
        this.#textBytes = 0;
        if ((this.#bytesLeft -= length) === 0 && this.part === "body")
            this.part = "end";
        // The bytes of messages are views of this array, and a Buffer has other methods than a Uint8Array.
        this.#receiver.chunk(new Uint8Array(bytes.buffer, bytes.byteOffset + at, length));
        return at + length;
    }
    #readText(bytes, at) {
        const end = bytes.indexOf(0x0a, at) + 1 || bytes.length;
        const line = this.#line + bytes.toString("latin1", at, end);
        if ((this.#textBytes += end - at) > textBytesMax)
            throw parseError("too many headers");
        // Another protocol may never send a line break.
        if (this.#status === 0 && !"HTTP/1.".startsWith(line.slice(0, 7)))
            throw parseError("expected HTTP/1.1");
        this.#line = line.endsWith("\n") ? "" : line;
        if (this.#line === "")
            this.#readLine(line.slice(0, line.endsWith("\r\n") ? -2 : -1));
        return end;
    }
    #readLine(line) {
        if (this.#status === 0) {
            this.#status = Number(match(/^HTTP\/1\.[01] ([1-9]\d\d)(?: |$)/, line, "status")[1]);
            this.keepsAlive = line.startsWith("HTTP/1.1");
            this.#rawHeaders = [];
        }
        else if (this.part === "head" && line !== "") {
            const [, name = "", value = ""] = match(/^([\w!#$%&'*+.^`|~-]+):([^\0\r]*)$/, line, "header");
            this.#rawHeaders.push(name, value.trim());
        }
        else if (this.part === "head")
            this.#endHead();
        else if (this.part === "size") {
            this.#bytesLeft = Number.parseInt(match(/^[\da-f]{1,12}(?=[\t ;]|$)/i, line, "chunk size")[0], 16);
            this.part = this.#bytesLeft > 0 ? "chunk" : "trailer";
        }
        else if (line === "")
            this.part = this.part === "chunk" ? "size" : "end";
        else if (this.part === "chunk")
            throw parseError("invalid chunk");
    }
    #endHead() {
        const [status, rawHeaders] = [this.#status, this.#rawHeaders];
        // The final response follows an informational one.
        if (status < 200)
            return void (this.#status = 0);
        const length = status === 204 || status === 304 ? "0" : headerOf(rawHeaders, "content-length");
        const coding = status === 204 || status === 304 ? undefined : headerOf(rawHeaders, "transfer-encoding");
        if (coding === undefined) {
            this.#bytesLeft = length === undefined ? Infinity : Number(match(/^\d{1,15}$/, length, "length")[0]);
            this.part = length === undefined ? "unbounded" : this.#bytesLeft > 0 ? "body" : "end";
        }
        else if (coding.toLowerCase() === "chunked" && length === undefined)
            this.part = "size";
        else
            throw parseError("invalid transfer encoding");
        if (/\bclose\b/i.test(headerOf(rawHeaders, "connection") ?? ""))
            this.keepsAlive = false;
        this.#receiver.head({ status, contentType: headerOf(rawHeaders, "content-type"), rawHeaders });
    }
}
export function headerOf(rawHeaders, name) {
    let value;
    for (let at = 0; at < rawHeaders.length; at += 2)
        if (rawHeaders[at]?.length === name.length && rawHeaders[at]?.toLowerCase() === name)
            value = value === undefined ? rawHeaders[at + 1] : `${value}, ${rawHeaders[at + 1]}`;
    return value;
}
function match(pattern, text, name) {
    const found = pattern.exec(text);
    if (found === null)
        throw parseError(`invalid ${name}`);
    return found;
}
function parseError(fault) {
    return new Error(`Parse Error: ${fault}`);
}
