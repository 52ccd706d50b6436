import { spyOn } from "bun:test";
import { LocalErasures } from "../../src/record/erasure/local-erasures.ts";

/** Makes an in-process server confirm erasures like a returning node, which has caught up with only one context. */
export function behindExceptIn(currentId: string): Disposable {
  const { finish } = LocalErasures.prototype;
  return spyOn(LocalErasures.prototype, "finish").mockImplementation(function (
    this: LocalErasures,
    contextId,
    ...rest
  ) {
    return contextId === currentId
      ? finish.call(this, contextId, ...rest)
      : Promise.reject(new Error("its copy is behind"));
  });
}
