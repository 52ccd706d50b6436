import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { WhoAmIResponse } from "../../src/gen/converge/ledger/v1/access_pb.ts";
import { lazy } from "./lazy.tsx";
import { useAction, useLoaded } from "./loading.ts";
import { Heading, type Parent, Problem, Text } from "./parts.tsx";
import { showsExact } from "./preferences.ts";
import { isSavedCopy, pageKey, route } from "./router.ts";
import { caller, identify, outage, signInWanted, signOut } from "./server.ts";
import { TopBar } from "./top-bar.tsx";

const NoRule = lazy(async () => (await import("./no-access.tsx")).NoRule);
const SignIn = lazy(async () => (await import("./no-access.tsx")).SignIn);

/** What is around every page. It shows a page once the server has said who is looking. */
export function Frame({ children }: Parent): JSX.Element {
  const main = useRef<HTMLElement>(null);
  const shownPage = useRef(pageKey.value);
  const { problem } = useLoaded(async (signal) => isSavedCopy || (await identify(signal)), [], 5000);
  useLayoutEffect(() => {
    if (shownPage.current !== pageKey.value) main.current?.focus({ preventScroll: true });
    shownPage.current = pageKey.value;
  });
  const needsServer = route.value.page !== "verify";
  return (
    <>
      <header>
        <button type="button" class="skip" onClick={() => main.current?.focus()}>
          Skip to the content
        </button>
        <strong class="brand">Converge Ledger</strong>
        {!isSavedCopy && <TopBar />}
        <button
          type="button"
          class="exact"
          aria-label="Exact numbers"
          title="Exact numbers"
          aria-pressed={showsExact.value}
          onClick={() => (showsExact.value = !showsExact.value)}
        >
          Exact
        </button>
        {caller.value?.id && <Caller who={caller.value} />}
      </header>
      <main ref={main} tabIndex={-1} class={showsExact.value ? "unrounded" : undefined}>
        <div key={`${caller.value?.id && needsServer ? caller.value.id : ""} ${pageKey.value}`} class="page">
          {!needsServer || caller.value?.scopes.length ? children : <Hindrance problem={problem} />}
        </div>
        <div class="outage">
          <Problem text={needsServer && outage.value ? `Waiting for the server: ${outage.value}` : ""} />
        </div>
      </main>
    </>
  );
}

/** What stands in the place of a page while the caller is unknown, or may do nothing. */
function Hindrance({ problem }: { readonly problem: string | undefined }): JSX.Element {
  const wanted = signInWanted.value;
  if (caller.value !== undefined) return <NoRule who={caller.value} />;
  if (wanted === undefined) return <Problem text={problem} />;
  return wanted.at === "proxy" ? <ProxySignInEnded why={wanted.why} /> : <SignIn why={wanted.why} />;
}

function ProxySignInEnded({ why }: { readonly why: string }): JSX.Element {
  return (
    <div class="card page narrow">
      <Heading title="Your sign-in has ended" />
      <p role="alert">The sign-in at the proxy in front of this ledger has ended.</p>
      <p>
        <button type="button" class="primary" onClick={() => location.reload()}>
          Sign in again
        </button>
      </p>
      {why && (
        <p class="muted">
          The proxy still sends your old token (<Text of={why} />
          ). If this page comes back, sign out at the proxy, and ask its operator to have it refresh tokens.
        </p>
      )}
    </div>
  );
}

function Caller({ who }: { readonly who: WhoAmIResponse }): JSX.Element {
  const { run, problem } = useAction();
  return (
    <div class="row caller">
      <Text of={who.displayName || who.name} />
      {/* Only the proxy can end its sign-in. */}
      {!who.hasBearerHeader && (
        <button type="button" onClick={() => run(signOut)}>
          Sign out
        </button>
      )}
      <Problem text={problem} />
    </div>
  );
}
