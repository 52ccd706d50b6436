import { computed, signal } from "@preact/signals";
import type { JSX } from "preact";
import { splitLabel } from "../../src/core/labels.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { chooseEnvironment, environment, isEnvironment } from "./router.ts";
import { caller } from "./server.ts";

const environmentsMax = 1000;

/** The labels of the environments that pages have met, and the token that could read them. */
const met = signal<{ readonly callerId?: string | undefined; readonly labels: readonly string[] }>({
  labels: [],
});
const environments = computed(() => (met.value.callerId === caller.value?.id ? met.value.labels : []));

/** Takes labels of any name, the most frequent first. The top bar makes no request of its own. */
export function offerEnvironments(labels: readonly string[]): void {
  const known = environments.peek();
  const all = [...new Set([...known, ...labels.filter(isEnvironment)])].slice(0, environmentsMax);
  if (all.length > known.length) met.value = { callerId: caller.peek()?.id, labels: all.toSorted() };
}

/** It is shown once there are two environments, and whenever one is chosen. */
export function EnvironmentChoice(): JSX.Element | null {
  const chosen = environment.value;
  if (chosen === "" && environments.value.length < 2) return null;
  return (
    <select
      class={chosen === "" ? "environment" : "environment chosen"}
      aria-label="Environment"
      value={chosen}
      onChange={({ currentTarget }) => chooseEnvironment(currentTarget.value)}
    >
      {Array.from(new Set(["", ...environments.value, chosen]), (label) => (
        <option key={label} value={label}>
          {label === "" ? "All environments" : withoutControls(splitLabel(label).value) || "No environment"}
        </option>
      ))}
    </select>
  );
}
