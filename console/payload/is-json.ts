const token = /[ \t\r\n]*(?:[[\]{}:,"]|true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?)/y;
const withinString = /[^"\\\0-\x1f]+|\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y;
const rest = /[ \t\r\n]*$/y;
/** A token is known by its last character. These are the tokens that begin a value. */
const value = '[{"el0123456789';
const valueOrEnd = `${value}]`;

/** Tells if JSON.parse accepts a text, without building its values: those can take many times the memory of the text. */
export function isJson(text: string): boolean {
  const inObject = new Uint8Array(text.length + 1);
  let depth = 0;
  let at = 0;
  let allowed = value;
  const skip = (pattern: RegExp): boolean => {
    pattern.lastIndex = at;
    if (!pattern.test(text)) return false;
    at = pattern.lastIndex;
    return true;
  };
  while (skip(token)) {
    const last = text.charAt(at - 1);
    if (!allowed.includes(last)) return false;
    if (last === '"') {
      while (text[at] !== '"') if (!skip(withinString)) return false;
      at += 1;
    }
    if (last === "[" || last === "{") {
      depth += 1;
      inObject[depth] = Number(last === "{");
      allowed = last === "{" ? '"}' : valueOrEnd;
    } else if (last === ":") allowed = value;
    else if (last === ",") allowed = inObject[depth] ? '"' : value;
    else if (last === '"' && allowed[0] === '"') allowed = ":";
    else {
      if (last === "]" || last === "}") depth -= 1;
      if (depth === 0) return skip(rest);
      allowed = inObject[depth] ? ",}" : ",]";
    }
  }
  return false;
}
