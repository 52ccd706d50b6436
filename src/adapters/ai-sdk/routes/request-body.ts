import { ChatRefusal } from "../chats/refusal.ts";

export type Fields = Readonly<Record<string, unknown>>;

/** Returns the JSON object in a request's body. Throws ChatRefusal. */
export async function fieldsOf(request: Request, maxBodyBytes: number): Promise<Fields> {
  // A form of another site can send the user's cookies, but not this type.
  if (!/^application\/json\s*(?:;|$)/i.test(request.headers.get("content-type") ?? ""))
    throw new ChatRefusal(415, "Send the header content-type: application/json.");
  const text = await textOf(request, maxBodyBytes);
  let fields: unknown;
  try {
    fields = JSON.parse(text || "{}");
  } catch {
    throw new ChatRefusal(400, "The body is not valid JSON.");
  }
  if (typeof fields !== "object" || fields === null || Array.isArray(fields))
    throw new ChatRefusal(400, "The body must be a JSON object.");
  return fields as Fields;
}

async function textOf({ headers, body }: Request, maxBodyBytes: number): Promise<string> {
  const tooLarge = (): ChatRefusal =>
    new ChatRefusal(
      413,
      `The request has more than ${maxBodyBytes} bytes (maxBodyBytes). Send a smaller message.`,
    );
  if (Number(headers.get("content-length")) > maxBodyBytes) throw tooLarge();
  if (body === null) return "";
  const reader = body.getReader();
  const decoder = new TextDecoder();
  let text = "";
  for (let bytes = 0; ;) {
    const { done, value } = await reader.read().catch(() => {
      throw new ChatRefusal(400, "The body is incomplete.");
    });
    if (done) return text + decoder.decode();
    bytes += value.length;
    // Cancelling would close the connection on some servers, before the refusal is sent.
    if (bytes > maxBodyBytes) throw tooLarge();
    text += decoder.decode(value, { stream: true });
  }
}
