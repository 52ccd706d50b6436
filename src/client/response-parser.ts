import type { ResponseHead } from "./node-http.ts";
import type { NodeBytes } from "./node-modules.ts";

/** Of the text between two pieces of the body: headers, the size of a chunk, or trailers. */
const textBytesMax = 64 * 1024;

interface ResponseParts {
  head(head: ResponseHead): void;
  chunk(bytes: Uint8Array): void;
}

/** Reads one response of HTTP/1.1. */
export class ResponseParser {
  /** The next part of the response. An `unbounded` body ends with its connection. */
  part: "head" | "body" | "unbounded" | "size" | "chunk" | "trailer" | "end" = "head";
  /** True if the connection may carry another request after this response. */
  keepsAlive = false;
  readonly #receiver: ResponseParts;
  #status = 0;
  #rawHeaders: string[] = [];
  #line = "";
  #textBytes = 0;
  /** Of the body, or of its current chunk. */
  #bytesLeft = 0;

  constructor(receiver: ResponseParts) {
    this.#receiver = receiver;
  }

  /** Throws Error for bytes that are not HTTP. */
  read(bytes: NodeBytes): void {
    let at = 0;
    while (at < bytes.length && this.part !== "end")
      at = this.#bytesLeft > 0 ? this.#readBody(bytes, at) : this.#readText(bytes, at);
    if (at < bytes.length) this.keepsAlive = false;
  }

  #readBody(bytes: NodeBytes, at: number): number {
    const length = Math.min(this.#bytesLeft, bytes.length - at);
    this.#textBytes = 0;
    if ((this.#bytesLeft -= length) === 0 && this.part === "body") this.part = "end";
    // The bytes of messages are views of this array, and a Buffer has other methods than a Uint8Array.
    this.#receiver.chunk(new Uint8Array(bytes.buffer, bytes.byteOffset + at, length));
    return at + length;
  }

  #readText(bytes: NodeBytes, at: number): number {
    const end = bytes.indexOf(0x0a, at) + 1 || bytes.length;
    const line = this.#line + bytes.toString("latin1", at, end);
    if ((this.#textBytes += end - at) > textBytesMax) throw parseError("too many headers");
    // Another protocol may never send a line break.
    if (this.#status === 0 && !"HTTP/1.".startsWith(line.slice(0, 7))) throw parseError("expected HTTP/1.1");
    this.#line = line.endsWith("\n") ? "" : line;
    if (this.#line === "") this.#readLine(line.slice(0, line.endsWith("\r\n") ? -2 : -1));
    return end;
  }

  #readLine(line: string): void {
    if (this.#status === 0) {
      this.#status = Number(match(/^HTTP\/1\.[01] ([1-9]\d\d)(?: |$)/, line, "status")[1]);
      this.keepsAlive = line.startsWith("HTTP/1.1");
      this.#rawHeaders = [];
    } else if (this.part === "head" && line !== "") {
      const [, name = "", value = ""] = match(/^([\w!#$%&'*+.^`|~-]+):([^\0\r]*)$/, line, "header");
      this.#rawHeaders.push(name, value.trim());
    } else if (this.part === "head") this.#endHead();
    else if (this.part === "size") {
      this.#bytesLeft = Number.parseInt(match(/^[\da-f]{1,12}(?=[\t ;]|$)/i, line, "chunk size")[0], 16);
      this.part = this.#bytesLeft > 0 ? "chunk" : "trailer";
    } else if (line === "") this.part = this.part === "chunk" ? "size" : "end";
    else if (this.part === "chunk") throw parseError("invalid chunk");
  }

  #endHead(): void {
    const [status, rawHeaders] = [this.#status, this.#rawHeaders];
    // The final response follows an informational one.
    if (status < 200) return void (this.#status = 0);
    const length = status === 204 || status === 304 ? "0" : headerOf(rawHeaders, "content-length");
    const coding = status === 204 || status === 304 ? undefined : headerOf(rawHeaders, "transfer-encoding");
    if (coding === undefined) {
      this.#bytesLeft = length === undefined ? Infinity : Number(match(/^\d{1,15}$/, length, "length")[0]);
      this.part = length === undefined ? "unbounded" : this.#bytesLeft > 0 ? "body" : "end";
    } else if (coding.toLowerCase() === "chunked" && length === undefined) this.part = "size";
    else throw parseError("invalid transfer encoding");
    if (/\bclose\b/i.test(headerOf(rawHeaders, "connection") ?? "")) this.keepsAlive = false;
    this.#receiver.head({ status, contentType: headerOf(rawHeaders, "content-type"), rawHeaders });
  }
}

/** Joins the values of a repeated header, as fetch does. `name` is in lower case. */
export function headerOf(rawHeaders: readonly string[], name: string): string | undefined {
  let value: string | undefined;
  for (let at = 0; at < rawHeaders.length; at += 2)
    if (rawHeaders[at]?.length === name.length && rawHeaders[at]?.toLowerCase() === name)
      value = value === undefined ? rawHeaders[at + 1] : `${value}, ${rawHeaders[at + 1]}`;
  return value;
}

function match(pattern: RegExp, text: string, name: string): RegExpExecArray {
  const found = pattern.exec(text);
  if (found === null) throw parseError(`invalid ${name}`);
  return found;
}

/** `hindranceOf` knows this wording, which is that of Node. */
function parseError(fault: string): Error {
  return new Error(`Parse Error: ${fault}`);
}
