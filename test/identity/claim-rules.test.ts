import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { scopeText } from "../../src/record/access/scopes.ts";
import { matchesClaims, parseClaimRule } from "../../src/record/identity/claim-rules.ts";
import { readRuleFile } from "../../src/server/rule-file.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { testSeed } from "../support/test-seed.ts";

const matches = (condition: string, claims: object): boolean =>
  matchesClaims(parseClaimRule(`${condition} read:*`), claims);

const ldapName = "CN=Support Team,OU=Groups,DC=example,DC=org";
const email = "support@example.org";

test.each<[string, object]>([
  ["groups=support", { groups: ["privacy", "support"] }],
  ["groups=support", { groups: "support" }],
  ["groups=/support", { groups: ["/support"] }],
  ["groups=/support/*", { groups: ["/support/nights"] }],
  [`"groups=${ldapName}"`, { groups: [ldapName] }],
  [`groups="${ldapName}"`, { groups: [ldapName] }],
  ["realm_access.roles=support", { realm_access: { roles: ["support"] } }],
  ["resource_access.ledger.example.roles=a", { resource_access: { "ledger.example": { roles: ["a"] } } }],
  ["https://example.org/groups=support", { "https://example.org/groups": ["support"] }],
  ["kubernetes.io.namespace=agents", { "kubernetes.io": { namespace: "agents" } }],
  ["cognito:groups=support", { "cognito:groups": ["support"] }],
  ["staff=true", { staff: true }],
  ["team=42", { team: [42] }],
  [`email=${email}`, { email, email_verified: true }],
  [`email=${email}`, { email, email_verified: "true" }],
  ["SUB=a=b,c", { sub: "a=b,c" }],
])("%s matches %j", (condition, claims) => expect(matches(condition, claims)).toBe(true));

test.each<[string, object]>([
  ["groups=support", { groups: "former support" }],
  ["groups=support", { groups: ["Support", "supporters", "/support", ["support"], { support: true }] }],
  ["groups=support", { Groups: ["support"], roles: ["support"] }],
  ["groups=/support/*", { groups: ["/support", "/supporters/a"] }],
  ["groups=CN=Support,OU=Groups", { groups: ["CN=Support"], OU: "Groups" }],
  ["groups=undefined", {}],
  ["groups=null", { groups: null }],
  ["groups.length=1", { groups: ["support"] }],
  ["constructor.name=Object", {}],
  ["team=9007199254740992", { team: 2 ** 53 }],
  [`email=${email}`, { email }],
  [`email=${email}`, { email, email_verified: false }],
  [`email=${email}`, { email, email_verified: "false" }],
  ["SUB=a", { sub: "b", SUB: "a" }],
])("%s does not match %j", (condition, claims) => expect(matches(condition, claims)).toBe(false));

test.each([
  ["support read:*", "is not CLAIM=VALUE"],
  ["groups= read:*", "is not CLAIM=VALUE"],
  ["groups = support read:*", "is not CLAIM=VALUE"],
  ["groups=support", "needs a scope"],
  [`groups=${ldapName} read:*`, "a value with spaces needs double quotes"],
  ['groups="Support Team read:*', "a double quote is not closed"],
  ["groups=* read:*", "a * only at its end, after a : or a /"],
  ["email=*@example.org read:*", "a * only at its end"],
  ["groups!=guests read:*", "in the name of its claim"],
  ["https://example.org/?claim=groups=support read:*", "in the name of its claim"],
])("the line %s is refused with its file and number", async (line, why) => {
  using folder = temporaryDirectory();
  const file = { field: "oidcScopes", flag: "--oidc-scopes", path: `${folder.path}/rules` };
  await Bun.write(file.path, `# People\n${line}\n`);
  for (const part of ['rules" line 2: ', why]) expect(() => readRuleFile(file, parseClaimRule)).toThrow(part);
});

test("a wrong scope after a right one is not blamed on spaces", () => {
  expect(() => parseClaimRule("groups=support operate raed:*")).toThrow(/^(?!.*spaces).*"raed:\*"/);
});

const textOf = (...units: string[]) =>
  fc.string({ unit: fc.constantFrom(...units), minLength: 1, maxLength: 6 });
const name = textOf("a", "é", ".", ":", "/", "https://", "__proto__");
const value = textOf("a", "B", " ", ",", "=", "/", ":", "\\", "#", ".", "é");

test("a quoted rule matches its value at its path, and no other value", async () => {
  await fc.assert(
    fc.property(fc.array(name, { minLength: 1, maxLength: 3 }), value, value, (path, wanted, other) => {
      const rule = parseClaimRule(`"${path.join(".")}=${wanted}"\tread:a  erase:b`);
      const nested = (held: object): object => path.reduceRight((inner, key) => ({ [key]: inner }), held);
      expect(rule.scopes.map(scopeText)).toEqual(["read:a", "erase:b"]);
      expect(matchesClaims(rule, nested([other, wanted]))).toBe(true);
      expect(matchesClaims(rule, nested([other]))).toBe(other === wanted);
    }),
    { seed: testSeed(7) },
  );
});

test("any line is refused with a reason, or is a rule that a token without claims does not match", async () => {
  const part = textOf("a", "sub", "=", ".", "/", "/*", "*", '"', " ", ",", "\0");
  await fc.assert(
    fc.property(part, part, (left, right) => {
      let isMatch = false;
      try {
        isMatch = matches(`${left}=${right}`, {});
      } catch (error) {
        expect(String(error)).toMatch(/CLAIM=VALUE|a \*|double quote|scope/);
      }
      expect(isMatch).toBe(false);
    }),
    { seed: testSeed(7), numRuns: 1000 },
  );
});
