/**
 * An OpenID Connect provider on loopback, with the authorization code flow and refresh tokens. It checks no passwords.
 *
 * @module
 */

import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from "jose";

export interface MockProvider extends AsyncDisposable {
  readonly issuer: string;
  /** The claims of each person, by `sub`. The sign-in page has a link for each. Whoever is removed cannot refresh. */
  readonly people: Map<string, JWTPayload>;
  /** Of the ID tokens that people get from now on, by `sub`; an hour unless set. */
  readonly lifetimeSeconds: Map<string, number>;
  /** Returns an ID token of a person. */
  readonly sign: (sub: string, changed?: JWTPayload) => Promise<string>;
}

export const clientId = "ledger";

export async function startMockProvider(people: Readonly<Record<string, JWTPayload>>): Promise<MockProvider> {
  const { publicKey, privateKey } = await generateKeyPair("RS256");
  const known = new Map(Object.entries(people));
  const lifetimeSeconds = new Map<string, number>();
  const sign: MockProvider["sign"] = (sub, changed) =>
    new SignJWT({
      iss: issuer,
      aud: clientId,
      sub,
      exp: Math.floor(Date.now() / 1000) + (lifetimeSeconds.get(sub) ?? 3600),
      ...known.get(sub),
      ...changed,
    })
      .setProtectedHeader({ alg: "RS256" })
      .sign(privateKey);
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    routes: {
      "/.well-known/openid-configuration": (): Response =>
        Response.json({
          issuer,
          jwks_uri: `${issuer}/keys`,
          authorization_endpoint: `${issuer}/authorize`,
          token_endpoint: `${issuer}/token`,
        }),
      "/keys": Response.json({ keys: [await exportJWK(publicKey)] }),
      "/authorize": ({ url }) => signInPage(new URL(url).searchParams, [...known.keys()]),
      "/token": async (request): Promise<Response> => {
        const form = new URLSearchParams(await request.text());
        const sub = form.get("code") ?? form.get("refresh_token") ?? "";
        if (!known.has(sub)) return Response.json({ error: "invalid_grant" }, { status: 400 });
        const tokens = { access_token: "unused", refresh_token: sub, id_token: await sign(sub) };
        return Response.json({ token_type: "Bearer", expires_in: 3600, ...tokens });
      },
    },
  });
  const issuer: string = server.url.origin;
  return { issuer, people: known, lifetimeSeconds, sign, [Symbol.asyncDispose]: () => server.stop(true) };
}

function signInPage(query: URLSearchParams, subs: readonly string[]): Response {
  const links = subs.map((code) => {
    const answer = new URLSearchParams({ code, state: query.get("state") ?? "" }).toString();
    return `<a href="${Bun.escapeHTML(`${query.get("redirect_uri")}?${answer}`)}">${Bun.escapeHTML(code)}</a>`;
  });
  return new Response(`<h1>Provider</h1>${links.join(" ")}`, { headers: { "content-type": "text/html" } });
}
