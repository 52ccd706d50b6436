/**
 * Reads the JUnit report of `bun test`.
 *
 * @module
 */

export interface TestName {
  /** From the project's root. */
  readonly file: string;
  /** With the names of its `describe` blocks before it, joined by " > ". */
  readonly name: string;
}

export interface TestResult extends TestName {
  readonly outcome: "passed" | "failed" | "skipped";
  /** Of a failed test: the error, with its stack if it has one. */
  readonly message?: string;
}

interface FailureElement {
  readonly "@message"?: string;
  readonly "#text"?: string;
}

/** An element of a JUnit report, as `Bun.XML` reads it: a child that occurs once is no array. */
interface ReportElement {
  readonly "@name": string;
  readonly "@file": string;
  readonly testsuite?: ReportElement | ReportElement[];
  readonly testcase?: ReportElement | ReportElement[];
  readonly skipped?: unknown;
  readonly failure?: FailureElement | FailureElement[];
}

export function resultsOf(junit: string): TestResult[] {
  // Bun writes these two characters, which XML forbids.
  const xml = junit.replaceAll(/[\ufffe\uffff]/g, "\ufffd");
  const { testsuites } = Bun.XML.parse(xml) as unknown as { testsuites: ReportElement };
  return [testsuites.testsuite ?? []].flat().flatMap((file) => resultsIn(file, []));
}

function resultsIn(suite: ReportElement, blocks: readonly string[]): TestResult[] {
  const own = [suite.testcase ?? []].flat().map((test): TestResult => ({
    file: test["@file"],
    name: [...blocks, test["@name"]].join(" > "),
    outcome: "skipped" in test ? "skipped" : "failure" in test ? "failed" : "passed",
    ...(test.failure !== undefined && { message: [test.failure].flat().map(textOf).join("\n") }),
  }));
  const inner = [suite.testsuite ?? []]
    .flat()
    .flatMap((block) => resultsIn(block, [...blocks, block["@name"]]));
  return [...own, ...inner];
}

function textOf(failure: FailureElement): string {
  return failure["#text"] ?? failure["@message"] ?? "";
}

export function labelOf({ file, name }: TestName): string {
  return `${file}: ${name}`;
}
