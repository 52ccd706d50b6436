import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Command } from "./copy.tsx";
import { useAction, useLoaded } from "./loading.ts";
import { Heading, type Parent, Problem, submitted, Text } from "./parts.tsx";
import { isSavedCopy, pageKey, route } from "./router.ts";
import { caller, identify, outage, signIn, signOut, tokenWanted } from "./server.ts";
import { TopBar } from "./top-bar.tsx";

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
  const waiting =
    tokenWanted.value === undefined ? <Problem text={problem} /> : <SignIn why={tokenWanted.value} />;
  return (
    <>
      <header>
        <button type="button" class="skip" onClick={() => main.current?.focus()}>
          Skip to the content
        </button>
        <strong class="brand">Converge Ledger</strong>
        {!isSavedCopy && <TopBar />}
        {caller.value?.id && <Caller name={caller.value.name} />}
      </header>
      <main ref={main} tabIndex={-1}>
        <div key={`${caller.value?.id && needsServer ? caller.value.id : ""} ${pageKey.value}`} class="page">
          {caller.value !== undefined || !needsServer ? children : waiting}
        </div>
        <div class="outage">
          <Problem text={needsServer && outage.value ? `Waiting for the server: ${outage.value}` : ""} />
        </div>
      </main>
    </>
  );
}

function Caller({ name }: { readonly name: string }): JSX.Element {
  const { run, problem } = useAction();
  return (
    <div class="row caller">
      <Text of={name} />
      <button type="button" onClick={() => run(signOut)}>
        Sign out
      </button>
      <Problem text={problem} />
    </div>
  );
}

function SignIn({ why }: { readonly why: string }): JSX.Element {
  const { run, problem } = useAction();
  const input = useRef<HTMLInputElement>(null);
  useLayoutEffect(() => input.current?.focus(), []);
  const onSubmit = submitted((field, form) => {
    form.reset();
    run(() => signIn(field("token").trim()));
  });
  return (
    <form class="card page narrow" onSubmit={onSubmit}>
      <Heading title="Sign in" />
      <p>
        This ledger needs a token. You stay signed in for up to 12 hours, and see what the token may read.
      </p>
      <div class="row">
        <label class="grow">
          Token
          <input ref={input} name="token" type="password" autocomplete="off" required />
        </label>
        <button class="primary">Sign in</button>
      </div>
      <Problem text={problem ?? why} />
      <p class="muted">The server's operator can create one:</p>
      <Command
        name="the command"
        words={["converge-ledger", "token", "new", "console", "--allow", "read:*", "--allow", "feedback:*"]}
      />
    </form>
  );
}
