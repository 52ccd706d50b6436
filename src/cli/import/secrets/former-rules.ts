/**
 * The rules of version 0.4.0. They serve only to recognise the lines that its hook has stored, so they must not change.
 *
 * The JSON stays valid: a match has no half escape, and spans strings only in a list.
 * A pattern that can fail is bounded, or begins only once in a run of its characters, so the time is linear.
 *
 * @module
 */

const keyLabel = "[A-Z ]{0,24}PRIVATE KEY(?: BLOCK)?-----";
/** Also has the headers of an encrypted key, the line numbers that agents add to a file, and a diff as a list of lines. */
const keyBody = String.raw`(?:[\w+/=:,.→ ]|-(?!----)|\\{1,8}[nrt]|","(?=[^"\\]{0,256}(?:\\r)?"[,\]])){48,16384}`;
/** From a name to its string, also in JSON within a string. A bare quotation mark and colon must be followed by a string. */
const assignment = String.raw`(?:": ?"|(?:\\{1,7}"|')? ?[=:] ?(?:\\{1,7}"|')?)`;

/** Matches a prefix that is not within a word or an escape. It may follow the escape of a line break or a terminal's colour. */
function word(prefix: string): string {
  return String.raw`${prefix}(?<=(?:[^A-Za-z\d\\]|\\[nrt]|\[[\d;]{0,12}m)${prefix})`;
}

/** The kind, the secret, and any text before it that announces it. */
const forms: readonly (readonly [kind: string, secret: string, lead?: string])[] = [
  ["private-key", `-----BEGIN ${keyLabel}${keyBody}(?:-----END ${keyLabel})?`],
  ["api-key", String.raw`${word("sk-")}(?:(?:ant|proj|svcacct|admin|or|lf)-[\w-]{20,}|[A-Za-z\d]{20,})`],
  ["api-key", String.raw`${word("(?:[sr]k_live_|[sr]k_test_|whsec_|gsk_|xai-)")}[A-Za-z\d]{20,}`],
  ["google-key", String.raw`${word("AIza")}[\w-]{35}(?![\w-])|(?:ya29\.(?:c\.)?|GOCSPX-)[\w-]{20,}`],
  ["aws-key", String.raw`${word("A[KS]IA")}[A-Z\d]{16}(?![A-Za-z\d])`],
  ["github-token", String.raw`gh[pousr]_[A-Za-z\d]{30,}|github_pat_\w{30,}`],
  ["gitlab-token", String.raw`glpat-[\w-]{20,}`],
  ["slack-token", String.raw`(?:xox[abeprs]|xapp)-\d[A-Za-z\d-]{10,}`],
  ["package-token", String.raw`${word("(?:npm|hf)_")}[A-Za-z\d]{30,}|pypi-AgE[\w-]{30,}`],
  ["ledger-token", String.raw`${word("cvl_")}\w{20,}`],
  ["jwt", String.raw`eyJ(?<=(?:[^\w\\-]|\\[nrt]|\[[\d;]{0,12}m)eyJ)[\w-]{8,}\.eyJ[\w-]{8,}\.[\w-]{8,}`],
  [
    "aws-key",
    String.raw`[\w+/]{40,}=*`,
    `(?:secret_access_key|SECRET_ACCESS_KEY|ecretAccessKey|session_token|SESSION_TOKEN|essionToken)${assignment}`,
  ],
  ["credentials", String.raw`[\w.~+/-]{20,}=*`, `[Bb]earer |Bearer%20|uthorization${assignment}Basic `],
  ["password", String.raw`[^\s"\\/@[\]]{1,256}(?=@)`, String.raw`://[\w.%+-]{0,64}:`],
];

const patterns = forms.map(([kind, secret, lead = ""]) => ({
  pattern: new RegExp(lead === "" ? secret : `(${lead})${secret}`, "g"),
  mark: `${lead === "" ? "" : "$1"}[redacted:${kind}]`,
}));

/** Returns the JSON with a mark in the place of each secret. A mark may expose a secret that touches it, so the search repeats. */
export function withFormerMarks(json: string, passesMax = 8): string {
  const marked = patterns.reduce((text, { pattern, mark }) => text.replace(pattern, mark), json);
  return marked === json || passesMax === 1 ? marked : withFormerMarks(marked, passesMax - 1);
}
