import type { UiPart } from "../../../core/ui-message/message.ts";
import { isObject } from "../../json.ts";

/** These lead to no file that a server could load. A provider or the application may know any other, such as `gs:`. */
const unusableSchemes = new Set(
  "data: blob: file: filesystem: content: about: javascript: mailto: tel: cid: ftp: ws: wss:".split(" "),
);
/** The SDK takes the data of any such address for base64. */
const dataHeader = /^data:[^,]*;base64,(?=.)/i;
const otherThanBase64 = /[^\w+/=%\s-]/;

export function isFilePart({ type }: UiPart): boolean {
  return type === "file" || type === "reasoning-file";
}

/** False for a file that the SDK can give to no model. */
export function isUsableFile({ url, mediaType, providerReference }: UiPart): boolean {
  if (typeof mediaType !== "string" || typeof url !== "string") return false;
  if (isObject(providerReference)) return true;
  // Parsing would copy the data.
  const [header] = dataHeader.exec(url) ?? [];
  if (header !== undefined) return !otherThanBase64.test(url.slice(header.length));
  return URL.canParse(url) && !unusableSchemes.has(new URL(url).protocol);
}
