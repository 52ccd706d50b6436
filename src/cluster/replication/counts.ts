/** What replication has done since it was started. */
export class ReplicationCounts {
  /** Times that this node became the leader of a context. */
  takeovers = 0;
  /** Times that acknowledged entries were superseded here. */
  forks = 0;
  /** Entries and nodes of trees that were put right, and tries that put nothing right. */
  readonly repairs = { entries: 0, nodes: 0, copies: 0, failures: 0 };
}
