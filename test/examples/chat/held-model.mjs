// Takes the place of the example's scripted model. It prints each call and abort, and holds the word "3" until a line arrives on stdin.
import { createInterface } from "node:readline";
import { scriptedModel as original } from "./original-model.mjs";

const releases = createInterface(process.stdin)[Symbol.asyncIterator]();
let release;

async function* held(call) {
  console.log("model: called");
  const aborted = new Promise((resolve) => call.abortSignal.addEventListener("abort", resolve));
  for await (const event of (await original.doStream(call)).stream) {
    if (event.delta === " 3") {
      await Promise.race([(release ??= releases.next()), aborted]);
      if (call.abortSignal.aborted) console.log("model: aborted");
      else release = undefined;
      call.abortSignal.throwIfAborted();
    }
    yield event;
  }
}

export const scriptedModel = {
  ...original,
  doStream: (call) => Promise.resolve({ stream: ReadableStream.from(held(call)) }),
};
