import { type BackupParts, backupService } from "../backup/server/backup-service.ts";
import { VerifiedBackups } from "../backup/server/verified-backups.ts";
import { type Census, listStored } from "../ledger/census.ts";
import type { Store } from "../ledger/store-port.ts";
import type { Served } from "../rpc/router.ts";
import type { Extension } from "./extension.ts";

export interface Backups {
  readonly service: Served;
  readonly verified: VerifiedBackups;
}

/** Returns what a server does for backups; `own` is what it has without an extension. */
export function backupsOf(
  own: Omit<BackupParts, "census"> & { readonly store: Store },
  extension: Extension | undefined,
): Backups {
  const alone: Census = { memberIds: () => [], list: (range) => listStored(own.store, range) };
  const parts = { ...own, ledger: extension?.ledger ?? own.ledger, census: extension?.census ?? alone };
  const verified = new VerifiedBackups(parts);
  return { verified, service: backupService(parts, verified) };
}
