/**
 * Returns a host as browsers and clients write it: lower case, IPv4 as four numbers, IPv6 shortened
 * and in brackets. Undefined if it is not a host.
 */
export function canonicalHost(host: string): string | undefined {
  if (!/^(\[[0-9a-f:.]+\]|[^\s:/@?#%\\[\]]+)$/i.test(host)) return undefined;
  return URL.parse(`http://${host}/`)?.hostname;
}

const byte = String.raw`(?:25[0-5]|2[0-4]\d|1?\d?\d)`;
const ipv4Loopback = new RegExp(String.raw`^(?:::ffff:)?127\.${byte}\.${byte}\.${byte}$`);
/** How URL writes ::ffff:127.0.0.1. */
const mappedLoopback = /^::ffff:7f[0-9a-f]{2}:[0-9a-f]{1,4}$/;

/**
 * Tells if a host name or address, in brackets or not, without a port, reaches this machine only.
 * Names other than `localhost` are not looked up and never count: who answers for a name may answer
 * differently the next time.
 */
export function isLoopbackHost(host: string): boolean {
  const bare = host.startsWith("[") && host.endsWith("]") ? host.slice(1, -1) : host;
  const name = bare.toLowerCase();
  return name === "localhost" || name === "::1" || ipv4Loopback.test(name) || mappedLoopback.test(name);
}

/** Tells if nobody on the network can change what an address answers: it has TLS, or is on this machine. */
export function isProtectedUrl(text: string): boolean {
  const url = URL.parse(text);
  return url?.protocol === "https:" || (url?.protocol === "http:" && isLoopbackHost(url.hostname));
}

/** A name and password would show in messages and in `config`. */
export function isHttpUrl(text: string): boolean {
  return /^https?:\/\/[^\s/@]+(?:\/\S*)?$/.test(text) && URL.canParse(text);
}
