import * as fc from "fast-check";

const [firstSurrogate, surrogates, lastCodePoint] = [0xd800, 0x800, 0x10ffff];

/**
 * Any code point but a surrogate, as the `unit` of `fc.string`. It yields the same values as fast-check's own unit "binary", which takes
 * a second in every test file to build a table of all code points.
 */
export const anyCodePoint: fc.Arbitrary<string> = fc.nat({ max: lastCodePoint - surrogates }).map(
  (index) => String.fromCodePoint(index < firstSurrogate ? index : index + surrogates),
  // With the inverse, fast-check also tries its dangerous strings, such as "__proto__".
  (text) => {
    const codePoint = typeof text === "string" && text.isWellFormed() ? text.codePointAt(0) : undefined;
    if (codePoint === undefined || String.fromCodePoint(codePoint) !== text)
      throw new Error("not one code point");
    return codePoint < firstSurrogate ? codePoint : codePoint - surrogates;
  },
);
