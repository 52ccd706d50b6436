/**
 * The choice of the application in which a person is erased. The same id may be another person elsewhere.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { counted } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Problem, Text } from "../shell/parts.tsx";
import { searchLink } from "../shell/router.ts";
import { ErasureForm } from "./erasure-form.tsx";
import {
  type Application,
  applicationsOf,
  type Person,
  personIn,
  type Plan,
  planEverywhere,
} from "./erasure.ts";

export function Forget({ person }: { readonly person: Person }): JSX.Element {
  const { value: plan, problem, retry } = useLoaded<Plan>((signal) => planEverywhere(person, signal), []);
  return (
    <section class="card page">
      <div>
        <h2>Forget this person</h2>
        <p class="muted">
          This covers all time, whatever the period above. Text elsewhere that only mentions the person stays:{" "}
          <a href={searchLink({ q: `"${person.user.replaceAll('"', " ")}"` })}>search for the id</a>.
        </p>
      </div>
      <Problem text={problem} onRetry={retry} />
      {plan === undefined && problem === undefined && <p role="status">Planning…</p>}
      {plan !== undefined && <Choice person={person} plan={plan} />}
    </section>
  );
}

function Choice(props: { readonly person: Person; readonly plan: Plan }): JSX.Element {
  const { person, plan } = props;
  const { user, prefix: widest = "" } = person;
  const applications = applicationsOf(plan);
  // No prefix selects the conversations directly in the widest folder without those below it.
  const narrower = applications.filter(({ prefix }) => prefix.length > widest.length);
  const [chosen, choose] = useState(plan.applications.length < 2 ? widest : undefined);
  const [isFixed, setFixed] = useState(false);
  const all = conversationsIn(applications, "");
  const elsewhere =
    chosen === undefined || chosen === widest ? 0 : all - conversationsIn(applications, chosen);
  const option = (prefix: string, name: string, conversations: number): JSX.Element => (
    <label>
      <input type="radio" name="application" checked={prefix === chosen} onChange={() => choose(prefix)} />
      <Text of={name} />
      <small class="muted">{counted(conversations, "conversation")}</small>
    </label>
  );
  return (
    <>
      <fieldset class="applications" disabled={isFixed}>
        <legend>In which application? The same id may be another person elsewhere.</legend>
        {narrower.map(({ prefix }) => option(prefix, prefix, conversationsIn(applications, prefix)))}
        {option(widest, widest === "" ? "All applications" : `All in ${widest}`, all)}
      </fieldset>
      {elsewhere > 0 && (
        <p class="caution warn">
          Not erased: {counted(elsewhere, "conversation")} with this id in other applications.
        </p>
      )}
      {chosen !== undefined && (
        <ErasureForm
          subject={personIn(person, chosen, plan)}
          confirmation={user}
          onBegun={() => setFixed(true)}
        />
      )}
    </>
  );
}

function conversationsIn(applications: readonly Application[], folder: string): number {
  const within = applications.filter(({ prefix }) => prefix.startsWith(folder));
  return within.reduce((sum, { conversations }) => sum + conversations, 0);
}
