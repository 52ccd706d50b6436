/**
 * The real embedding model of the tests: all-MiniLM-L6-v2 in its ONNX build, and a Python that runs it.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { run } from "./run.ts";

const folder = join(homedir(), ".cache", "converge-ledger", "embedding-peer");
const packages = ["onnxruntime==1.32.0", "tokenizers==1.0.1", "numpy==2.4.6", "huggingface_hub==2.8.0"];
const repository = "Xenova/all-MiniLM-L6-v2";
const revision = "751bff37182d3f1213fa05d7196b954e230abad9";
const modelFiles = ["tokenizer.json", "onnx/model.onnx"];

export const embeddingPython: string = join(folder, "bin", "python");
export const embeddingModelFolder: string = join(folder, "model");

export function hasEmbeddingPeer(): boolean {
  return modelFiles.every((file) => existsSync(join(embeddingModelFolder, file)));
}

/** Stops at the first step that fails. The model comes last, so `hasEmbeddingPeer` tells if all have succeeded. */
export async function installEmbeddingPeer(): Promise<void> {
  if (Bun.which("python3") === null) return;
  const download = [join(folder, "bin", "hf"), "download", repository, ...modelFiles];
  const steps = [
    ["python3", "-m", "venv", folder],
    [embeddingPython, "-m", "pip", "install", "--quiet", ...packages],
    [...download, "--revision", revision, "--local-dir", embeddingModelFolder],
  ];
  for (const step of steps) if ((await run(step)) !== 0) return;
}
