import type { Session } from "./session.ts";

/** Runs `prove`, and says once on standard error that it waits for witnesses, if it calls `onWait`. */
export async function tellingOfWaits<Result>(
  { io, json }: Session,
  prove: (onWait: () => void) => Promise<Result>,
): Promise<Result> {
  let notice: Promise<void> | undefined;
  try {
    return await prove(() => {
      if (!json)
        notice ??= io.stderr.write(
          "waiting for the next round of the witnesses; --unwitnessed does without them\n",
        );
    });
  } finally {
    await notice;
  }
}
