import { createClient, type Transport } from "@connectrpc/connect";
import type { BackupServer } from "../record/backup/backup-tools.ts";
import { defaultBackoff } from "../client/backoff.ts";
import { withRetries } from "../client/retry.ts";
import { ledgerTransport } from "../client/transport.ts";
import { BackupService } from "../gen/converge/ledger/v1/backup_pb.ts";
import type { Target } from "./session.ts";

/** Compressing is left to this process: the server has other clients. */
const headers = { "accept-encoding": "identity" };

/** Returns the calls of BackupService. While entries are fetched, a server that restarts is waited for. */
export function backupServer({ url, credentials, timeoutMs }: Target, signal: AbortSignal): BackupServer {
  const plain = ledgerTransport({ url, token: credentials.token, fetch: credentials.fetch });
  const policy = { timeoutMs, retryMs: 30_000, backoff: defaultBackoff, random: Math.random, onRetry() {} };
  const transport: Transport = {
    ...plain,
    unary(method, _signal, _timeoutMs, _headers, input) {
      const attemptsMax = method.name === BackupService.method.readBackupLogs.name ? Infinity : 3;
      return withRetries({ ...policy, attemptsMax }, signal, (limit) =>
        plain.unary(method, signal, limit.timeoutMs, headers, input),
      );
    },
  };
  return createClient(BackupService, transport);
}
