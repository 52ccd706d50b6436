/**
 * Changes to the row of `ledger.ledger` that are refused while a server runs.
 *
 * A ledger that has moved has `is_copying` set, which keeps servers of every version out, and the place in its `name`. No real name has a
 * space, and the next server writes its own.
 *
 * @module
 */

import { encodeUtf8 } from "../../../core/utf8.ts";
import { StoreError } from "../../ledger/store-port.ts";
import { array, type Query, sqlState } from "./connection.ts";

const movedPrefix = "moved to ";
const objectInUse = "55006";

/** Returns the place that a ledger has moved to, from its row; undefined if it has not. */
export function movedPlace(isCopying: boolean, name: string | null): string | undefined {
  if (!isCopying || name?.startsWith(movedPrefix) !== true) return undefined;
  return Buffer.from(name.slice(movedPrefix.length), "base64").toString();
}

export function keyList(publicKeys: readonly Uint8Array[]): string {
  return array(publicKeys.map((key) => key.toHex()));
}

/** Gives the database the identity of another ledger, and keeps servers out. False if a server runs. */
export function beginCopy(query: Query, ledgerId: Uint8Array, keys: readonly Uint8Array[]): Promise<boolean> {
  const identity = `id = decode('${ledgerId.toHex()}', 'hex'), keys = '${keyList(keys)}'`;
  return unlessServed(query, `UPDATE ledger.ledger SET is_copying = true, name = NULL, ${identity}`);
}

/** Keeps servers out, and tells them where the ledger is. False if a server runs. */
export function markMoved(query: Query, place: string): Promise<boolean> {
  // Base64 needs no quoting, and fits every encoding of a database.
  const name = movedPrefix + encodeUtf8(place).toBase64();
  return unlessServed(query, `UPDATE ledger.ledger SET is_copying = true, name = '${name}'`);
}

/** Servers then sign in a new generation, need one of these keys, and may serve a ledger that has moved. False if a server runs. */
export function beginGeneration(query: Query, keys: readonly Uint8Array[]): Promise<boolean> {
  return unlessServed(
    query,
    `UPDATE ledger.ledger SET keys = '${keyList(keys)}', retired = '{}',
      is_copying = is_copying AND starts_with(name, '${movedPrefix}') IS NOT TRUE;
    PERFORM ledger.begin_generation()`,
  );
}

/** A server that starts takes the same lock, so it comes wholly before or after. Rejects with StoreError. */
async function unlessServed(query: Query, statements: string): Promise<boolean> {
  try {
    await query(`DO $$ BEGIN
      PERFORM FROM ledger.ledger FOR UPDATE;
      IF EXISTS (SELECT FROM ledger.server) THEN RAISE 'a server runs' USING ERRCODE = '${objectInUse}'; END IF;
      ${statements};
    END $$`);
    return true;
  } catch (error) {
    if (error instanceof StoreError && sqlState(error.cause) === objectInUse) return false;
    throw error;
  }
}
