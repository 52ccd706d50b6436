/** Returns what the command and the console tell people about the conversations that the erasure of a user cannot reach. */
export function withoutUserTexts(plan: { readonly conversationsWithoutUser?: number | undefined }): string[] {
  const count = plan.conversationsWithoutUser;
  if (count === 0) return [];
  return [
    `conversations that name no user stay${count === undefined ? "" : `: ${count}`}; search for the person`,
  ];
}
