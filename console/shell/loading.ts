import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { pause } from "../../src/client/pause.ts";
import { explain } from "./server.ts";

export interface Loaded<Value> {
  readonly value?: Value | undefined;
  readonly problem?: string | undefined;
}

/** Loads something whenever `inputs` change, and again after `everyMs` while the page can be seen. */
export function useLoaded<Value>(
  load: (signal: AbortSignal, before: Value | undefined) => Promise<Value>,
  inputs: readonly unknown[],
  everyMs?: number,
): Loaded<Value> & { readonly retry: () => void } {
  const [attempt, setAttempt] = useState(0);
  const stop = useMemo(() => new AbortController(), [attempt, ...inputs]);
  const [loaded, setLoaded] = useState<Loaded<Value> & { readonly by?: AbortController }>({});
  useEffect(() => {
    const run = async (): Promise<void> => {
      for (let value: Value | undefined; ;) {
        let problem: string | undefined;
        try {
          value = await load(stop.signal, value);
        } catch (error) {
          if (!stop.signal.aborted) problem = explain(error);
        }
        if (stop.signal.aborted) return;
        setLoaded({ value, problem, by: stop });
        if (everyMs === undefined) return;
        do await pause(everyMs, stop.signal);
        while (document.hidden);
      }
    };
    // Only a pause that is aborted rejects.
    run().catch(() => {});
    return () => stop.abort();
  }, [stop]);
  return { ...(loaded.by === stop && loaded), retry: () => setAttempt(attempt + 1) };
}

export interface Action {
  readonly isBusy: boolean;
  readonly problem: string | undefined;
  /** Does nothing while the last work runs. The signal is aborted when the control leaves the page. */
  readonly run: (work: (signal: AbortSignal) => Promise<unknown>) => void;
}

/** The state of something that a button or a form sets off. */
export function useAction(): Action {
  const [{ isBusy, problem }, setState] = useState<{ isBusy: boolean; problem?: string }>({ isBusy: false });
  const [stop] = useState(() => new AbortController());
  useLayoutEffect(() => () => stop.abort(), []);
  const run: Action["run"] = (work) => {
    if (isBusy) return;
    setState({ isBusy: true });
    work(stop.signal).then(
      () => setState({ isBusy: false }),
      (error: unknown) => setState({ isBusy: false, problem: explain(error) }),
    );
  };
  return { isBusy, problem, run };
}
