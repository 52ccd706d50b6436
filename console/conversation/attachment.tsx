import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { Picture } from "../payload/binary.tsx";
import { shortened } from "../../src/core/json-view.ts";
import { imageFormatOf } from "../payload/reading.ts";
import { size } from "../shell/format.ts";
import { Badge, Text } from "../shell/parts.tsx";
import type { Attachment } from "../../src/readers/message.ts";

/** An image is shown only if the message holds its bytes. */
export function Attached({
  of: { name, mediaType, url = "", base64 },
}: {
  readonly of: Attachment;
}): JSX.Element {
  const bytes = useMemo(() => {
    const head = /^data:[^,]{0,200};base64,/.exec(url)?.[0];
    return bytesOf(base64 ?? (head && url.slice(head.length)));
  }, [url, base64]);
  const format = bytes && imageFormatOf(bytes);
  const facts = [name, mediaType, bytes ? size(bytes.length) : url && `not loaded: ${url}`];
  return (
    <div>
      <p class="remark">
        <Badge tone="plain">{format ? "image" : "file"}</Badge>{" "}
        <Text of={facts.flatMap((fact) => (fact ? shortened(fact) : [])).join(" · ")} />
      </p>
      {bytes && format && (
        <Picture of={bytes} format={format} pixelsMax={5e6} name="An image in the message" />
      )}
    </div>
  );
}

function bytesOf(base64: string | undefined): Uint8Array | undefined {
  try {
    return base64 === undefined ? undefined : Uint8Array.fromBase64(base64);
  } catch {
    return undefined;
  }
}
