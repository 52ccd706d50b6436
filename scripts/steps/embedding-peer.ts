/**
 * The real models of the tests: all-MiniLM-L6-v2 in its ONNX build, the reranker ms-marco-MiniLM-L6-v2, and a Python that runs them.
 *
 * @module
 */

import { existsSync } from "node:fs";
import { rm } from "node:fs/promises";
import { homedir } from "node:os";
import { join } from "node:path";
import { installWithConda } from "./conda-peers.ts";
import { run } from "./run.ts";

const folder = join(homedir(), ".cache", "converge-ledger", "embedding-peer");
/** onnxruntime has no build for a later one. */
const python = "python=3.14";
const packages = ["onnxruntime==1.32.0", "tokenizers==1.0.1", "numpy==2.6.0", "huggingface_hub==2.10.0"];
const repository = "Xenova/all-MiniLM-L6-v2";
const revision = "751bff37182d3f1213fa05d7196b954e230abad9";
const modelFiles = ["tokenizer.json", "onnx/model.onnx"];
const rerankRepository = "cross-encoder/ms-marco-MiniLM-L6-v2";
const rerankRevision = "233902d25c440f23af6f7d6e94d2946bac0bee0a";
const rerankFiles = ["config.json", "tokenizer.json", "model.safetensors"];

export const embeddingPython: string = join(folder, "bin", "python");
export const embeddingModelFolder: string = join(folder, "model");
export const rerankModelFolder: string = join(folder, "rerank-model");

export function hasEmbeddingPeer(): boolean {
  return modelFiles.every((file) => existsSync(join(embeddingModelFolder, file)));
}

export function hasRerankPeer(): boolean {
  return rerankFiles.every((file) => existsSync(join(rerankModelFolder, file)));
}

/** Stops at the first step that fails. The reranker comes last, so `hasRerankPeer` tells if all have succeeded. */
export async function installEmbeddingPeer(): Promise<void> {
  if (Bun.which("micromamba") === null) return;
  await rm(folder, { recursive: true, force: true });
  if (!(await installWithConda([python, "pip"], folder))) return;
  const download = [join(folder, "bin", "hf"), "download"];
  const steps = [
    [embeddingPython, "-m", "pip", "install", "--quiet", "--no-compile", ...packages],
    [...download, repository, ...modelFiles, "--revision", revision, "--local-dir", embeddingModelFolder],
    [
      ...download,
      rerankRepository,
      ...rerankFiles,
      "--revision",
      rerankRevision,
      "--local-dir",
      rerankModelFolder,
    ],
  ];
  // A timeout of weeks, as some machines set it, overflows in the downloader.
  const env = { HF_HUB_ETAG_TIMEOUT: "300" };
  for (const step of steps) if ((await run(step, { env })) !== 0) return;
}
