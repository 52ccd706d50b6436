import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { readFailure } from "../../src/client/failure.ts";
import { useAction } from "../shell/loading.ts";
import { type Parent, Problem, Text } from "../shell/parts.tsx";
import { save } from "./save.ts";

export interface Attempt {
  readonly unwitnessed: boolean;
  /** To be called before each wait for the next round of the witnesses. */
  readonly onWait: () => void;
  readonly signal: AbortSignal;
}

export interface Made {
  /** The file. */
  readonly text: string;
  /** What the user is told once it is saved. */
  readonly outcome: string;
}

interface Props extends Parent {
  readonly label: string;
  /** Of the file. */
  readonly name: string;
  readonly make: (attempt: Attempt) => Promise<Made>;
}

/** A button that saves evidence, and a second one while witnesses hold it up. Children describe the file. */
export function SaveEvidence({ label, name, make, children }: Props): JSX.Element {
  const { run, problem, isBusy } = useAction();
  const [saved, setSaved] = useState<string>();
  const [isHeldUp, setHeldUp] = useState(false);
  const waiting = useRef<AbortController>(undefined);
  const button = useRef<HTMLButtonElement>(null);
  const onWait = (): void => setHeldUp(true);
  /** Returns undefined if the user ends the wait. */
  const witnessed = async (signal: AbortSignal): Promise<Made | undefined> => {
    const skip = (waiting.current = new AbortController()).signal;
    try {
      return await make({ unwitnessed: false, onWait, signal: AbortSignal.any([signal, skip]) });
    } catch (error) {
      if (skip.aborted) return undefined;
      setHeldUp(isHeldUpByWitnesses(error));
      throw error;
    }
  };
  const ask = (withWitnesses: boolean): void => {
    if (!withWitnesses) waiting.current?.abort();
    button.current?.focus();
    run(async (signal) => {
      setSaved(undefined);
      setHeldUp(false);
      const made = withWitnesses ? await witnessed(signal) : undefined;
      const { text, outcome } = made ?? (await make({ unwitnessed: true, onWait, signal }));
      save(name, new Blob([text]));
      setHeldUp(false);
      setSaved(outcome);
    });
  };
  return (
    <>
      <div>
        <div class="heading">
          <button ref={button} type="button" class="primary" aria-busy={isBusy} onClick={() => ask(true)}>
            {label}
          </button>
          <p class="grow muted">{children}</p>
        </div>
        <p role="status" class="outcome">
          {isBusy && isHeldUp ? "Waiting for the next round of the witnesses." : saved && <Text of={saved} />}
        </p>
      </div>
      <Problem text={problem} />
      {isHeldUp && (
        <p>
          <button type="button" onClick={() => ask(false)}>
            Save without witnesses
          </button>
        </p>
      )}
    </>
  );
}

export function isHeldUpByWitnesses(error: unknown): boolean {
  return ["NOT_COSIGNED_YET", "QUORUM_NOT_MET"].includes(readFailure(error).reason);
}

export const unwitnessedWords = "Saved without witnesses: the operator alone has signed it.";

export function cosignedWords(names: readonly string[]): string {
  const caveat = isSecureContext ? "" : " No signature was checked.";
  return `Saved, cosigned by ${names.join(", ")}, according to the server's own policy.${caveat}`;
}
