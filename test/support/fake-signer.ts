import type { CheckpointSigner } from "../../src/record/proofs/integrity.ts";

/** Signs with nothing, and remembers what it was given: `<origin>` and `<body>`. */
export class FakeSigner implements CheckpointSigner {
  readonly logName = "test.local/n1";
  contradictions = 0;
  readonly signed: { readonly origin: string; readonly body: string }[] = [];

  async sign(origin: string, body: string): Promise<string> {
    this.signed.push({ origin, body });
    return `${body}\n— ${origin} signature\n`;
  }

  hasSigned(origin: string, note: string): boolean {
    return note.includes(`\n— ${origin} `);
  }

  contradicted(): void {
    this.contradictions += 1;
  }

  async verifierKeys(origin: string): Promise<readonly string[]> {
    return [`${origin}+00000000+key`];
  }
}
