import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { hex } from "../../src/core/hex.ts";
import { count } from "../shell/format.ts";
import { Paged } from "./bounded.tsx";

export function Hex({ of }: { readonly of: Uint8Array }): JSX.Element {
  return (
    <Paged
      of={of}
      step={256}
      show={(from, to) => {
        let lines = "";
        for (let at = from; at < Math.min(to, of.length); at += 16) {
          const bytes = of.subarray(at, at + 16);
          const digits = hex(bytes).replaceAll(/..../g, "$& ").padEnd(40);
          const letters = String.fromCharCode(...bytes).replaceAll(/[^ -~]/g, ".");
          lines += `${at.toString(16).padStart(6, "0")}  ${digits} ${letters}\n`;
        }
        return [<pre class="hex">{lines}</pre>, of.length];
      }}
    />
  );
}

interface PictureProps {
  readonly of: Uint8Array;
  readonly format: string;
  /** A larger image waits for a click. */
  readonly pixelsMax: number;
  readonly name?: string;
}

/** Above the 50 megapixels of a phone's camera. */
const requestedPixelsMax = 64e6;

/** A few bytes can stand for gigabytes of pixels. Those are decoded for painting, so the image is hidden until its size is known. */
export function Picture({ of, format, pixelsMax, name = "The payload" }: PictureProps): JSX.Element {
  const [url, setUrl] = useState<string>();
  const [loaded, setLoaded] = useState<{ readonly width: number; readonly height: number } | "failed">();
  const [isRequested, setRequested] = useState(false);
  useEffect(() => {
    const made = URL.createObjectURL(new Blob([of as Uint8Array<ArrayBuffer>], { type: `image/${format}` }));
    setUrl(made);
    return () => URL.revokeObjectURL(made);
  }, [of]);
  const remedy = "The page of the entry has a download.";
  const size = loaded === "failed" ? undefined : loaded;
  const pixels = size ? size.width * size.height : Infinity;
  const isTooLarge = pixels > requestedPixelsMax;
  return (
    <>
      <img
        src={url}
        alt={name}
        hidden={isTooLarge || (pixels > pixelsMax && !isRequested)}
        onError={() => setLoaded("failed")}
        onLoad={({ currentTarget: { naturalWidth: width, naturalHeight: height } }) =>
          setLoaded({ width, height })
        }
      />
      <p class="muted">
        {loaded === "failed" && `The image cannot be read. ${remedy}`}
        {size && `${count(size.width)} × ${count(size.height)} pixels`}
        {size && isTooLarge && `: too large to show here. ${remedy}`}
        {!isTooLarge && pixels > pixelsMax && (
          <>
            {" "}
            <button type="button" onClick={() => setRequested(!isRequested)}>
              {isRequested ? "Hide" : "Show"} the image
            </button>
          </>
        )}
      </p>
    </>
  );
}
