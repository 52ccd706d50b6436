// The application's server: the page, a cookie for each browser, and one route for everything about chats.
import { readFile } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { serve } from "@hono/node-server";
import { createChatStore } from "converge-ledger/ai-sdk";
import { Hono } from "hono";
import { getCookie, setCookie } from "hono/cookie";
import { build } from "rolldown";
import { generate } from "./agent.mjs";

const { LEDGER_URL: url, CONVERGE_LEDGER_TOKEN: token, PORT = "3000" } = process.env;
const pageFile = (name) => fileURLToPath(new URL(`page/${name}`, import.meta.url));
const { output } = await build({
  input: pageFile("main.jsx"),
  tsconfig: false,
  checks: { moduleLevelDirective: false },
  transform: { define: { "process.env.NODE_ENV": '"production"' } },
  output: { minify: true },
  write: false,
});

/** The random cookie stands in for your sign-in. The ledger gets an opaque id that cannot be turned back into the cookie. */
async function userOf(context) {
  const session = getCookie(context, "session");
  if (!session) return undefined;
  const digest = await crypto.subtle.digest("SHA-256", new TextEncoder().encode(session));
  return Buffer.from(digest, 0, 12).toString("hex");
}

const app = new Hono();

// Another site could point its own name at this address, and so spend your model's key.
app.use(async (context, next) =>
  ["127.0.0.1", "localhost"].includes(new URL(context.req.url).hostname)
    ? await next()
    : context.text("Open this example at localhost.", 403),
);

app.all("/api/chat/*", async (context) => {
  const userId = await userOf(context);
  if (!userId) return context.text("Reload the page to sign in.", 401);
  return await createChatStore({ url, token, userId }).handle(context.req.raw, generate);
});

app.get("/", async (context) => {
  const session = getCookie(context, "session") || crypto.randomUUID();
  setCookie(context, "session", session, { httpOnly: true, sameSite: "Lax", maxAge: 365 * 24 * 3600 });
  context.header("content-security-policy", "default-src 'self'; img-src data:; frame-ancestors 'none'");
  return context.html(await readFile(pageFile("index.html"), "utf8"));
});
app.get("/main.js", (context) => context.body(output[0].code, 200, { "content-type": "text/javascript" }));
app.get("/style.css", async (context) =>
  context.body(await readFile(pageFile("style.css"), "utf8"), 200, { "content-type": "text/css" }),
);

serve({ fetch: app.fetch, hostname: "127.0.0.1", port: Number(PORT) }, ({ port }) =>
  console.log(`The chat: http://127.0.0.1:${port}`),
);
