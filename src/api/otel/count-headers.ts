/** The headers of an answer that tell `import` what OTLP does not. Both count spans or log records. */
export const countHeaders = {
  added: "Ledger-Added",
  /** Rejected, because they are stored with other contents. */
  differing: "Ledger-Differing",
} as const;
