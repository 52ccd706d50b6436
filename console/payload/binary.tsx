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
  readonly pixelsMax: number;
  readonly name?: string;
}

/** A few bytes can stand for gigabytes of pixels. Those are decoded for painting, so the image is hidden until its size is known. */
export function Picture({ of, format, pixelsMax, name = "The payload" }: PictureProps): JSX.Element {
  const [url, setUrl] = useState<string>();
  const [[caption, isShown], setLoaded] = useState<[string, boolean]>(["", false]);
  useEffect(() => {
    const made = URL.createObjectURL(new Blob([of as Uint8Array<ArrayBuffer>], { type: `image/${format}` }));
    setUrl(made);
    return () => URL.revokeObjectURL(made);
  }, [of]);
  const remedy = "The page of the entry has a download.";
  return (
    <>
      <img
        src={url}
        alt={name}
        hidden={!isShown}
        onError={() => setLoaded([`The image cannot be read. ${remedy}`, false])}
        onLoad={({ currentTarget: { naturalWidth, naturalHeight } }) => {
          const fits = naturalWidth * naturalHeight <= pixelsMax;
          const pixels = `${count(naturalWidth)} × ${count(naturalHeight)} pixels`;
          setLoaded([fits ? pixels : `${pixels}: too large to show here. ${remedy}`, fits]);
        }}
      />
      <p class="muted">{caption}</p>
    </>
  );
}
