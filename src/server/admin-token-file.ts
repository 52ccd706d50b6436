/**
 * The file of `--admin-token-file`. Its mode and owner are not checked: a mounted secret belongs to root. No message has its text.
 *
 * @module
 */

import { existsSync, readFileSync, statSync } from "node:fs";
import { asError, quote } from "../core/errors.ts";
import { parseToken, type TokenText } from "../record/access/token-text.ts";
import { isWeakSecret } from "../record/access/weak-secret.ts";
import { ConfigError, problemOf } from "../system/config.ts";
import { readingFailure } from "../system/file-access.ts";
import { keyFileText } from "../system/replace-file.ts";

const bytesMax = 4096;

export const newTokenRemedy = 'make a new file with "converge-ledger keygen --admin-token -o FILE"';

export function adminTokenRefusal(said: string, remedy: string = newTokenRemedy): ConfigError {
  return new ConfigError([
    problemOf({ field: "adminTokenFile", source: "--admin-token-file", remedy }, said),
  ]);
}

/** Throws ConfigError if the file has no token, or a weak one. */
export function readAdminToken(path: string): TokenText {
  if (/cvl_\w{20}/.test(path) && !existsSync(path))
    throw adminTokenRefusal("this is a token, and not the name of a file", "name a file that holds it");
  const text = textOf(path);
  if (text === "") throw adminTokenRefusal(`${quote(path)} is empty`);
  if (!/^cvl_\S+$/.test(text))
    throw adminTokenRefusal(`${quote(path)} must hold one token that begins with cvl_, and nothing else`);
  let token: TokenText;
  try {
    token = parseToken(text);
  } catch (error) {
    throw adminTokenRefusal(`in ${quote(path)}, ${asError(error).message}`);
  }
  if (isWeakSecret(token.secret))
    throw adminTokenRefusal(`the token in ${quote(path)} is not random, so it could be guessed`);
  return token;
}

function textOf(path: string): string {
  try {
    const stats = statSync(path);
    if (stats.size <= bytesMax && !stats.isCharacterDevice()) return keyFileText(readFileSync(path)).trim();
  } catch (error) {
    const { why, remedy } = readingFailure(path, error);
    throw adminTokenRefusal(`cannot read ${quote(path)} (${why})`, remedy);
  }
  throw adminTokenRefusal(`${quote(path)} is not a file of at most ${bytesMax} bytes`);
}
