import { signal } from "@preact/signals";
import type { FunctionComponent, JSX } from "preact";
import { Problem } from "./parts.tsx";

/** Returns a component whose code is fetched when it is first shown. */
export function lazy<Props extends object>(
  load: () => Promise<FunctionComponent<Props>>,
): FunctionComponent<Props> {
  const state = signal<{ readonly Loaded: FunctionComponent<Props> } | "failed" | undefined>(undefined);
  let isRequested = false;
  return (props): JSX.Element | null => {
    if (!isRequested)
      load().then(
        (Loaded) => (state.value = { Loaded }),
        () => (state.value = "failed"),
      );
    isRequested = true;
    const { value } = state;
    // Browsers remember that a module has failed until the page is loaded again.
    if (value === "failed")
      return (
        <Problem text="This part of the console did not load: the server was away, or has been upgraded. Reload the page." />
      );
    return value === undefined ? null : <value.Loaded {...props} />;
  };
}
