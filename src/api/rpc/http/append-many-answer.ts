import { endStreamFlag } from "@connectrpc/connect/protocol-connect";
import { encodeUtf8 } from "../../../core/utf8.ts";
import { appendMany, type AppendManyParts } from "../append-many.ts";
import { OpenCall } from "../fast/direct-calls.ts";
import { framed } from "../fast/plain-answers.ts";
import type { PlainAppend } from "../fast/plain-requests.ts";
import { EventStream } from "./event-stream.ts";

const goodEnd = framed(encodeUtf8("{}"), endStreamFlag);
const ignore = (): void => {};

/** Serves one AppendMany over Connect. The body is a stream only if some results are ready before others. */
export function appendManyOverConnect(
  parts: AppendManyParts,
  appends: readonly PlainAppend[],
  headers: Readonly<Record<string, string>>,
): Promise<Response> {
  const { metrics, protocol } = parts;
  const call = new OpenCall({ metrics, protocol, operation: "AppendMany", tell: ignore });
  let stream: EventStream | undefined;
  return new Promise((resolve) => {
    appendMany(parts, appends, (frame, isLast) => {
      const bytes = isLast ? Buffer.concat([frame, goodEnd]) : frame;
      if (isLast) call.end();
      if (stream === undefined) {
        if (isLast) return resolve(new Response(bytes, { headers }));
        stream = new EventStream({ onRoom: ignore, onGone: ignore });
        resolve(new Response(stream.body, { headers }));
      }
      stream.write(bytes);
      if (isLast) stream.end();
    });
  });
}
