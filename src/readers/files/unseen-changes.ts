/** Accompanies a list that is filtered by a changed file. */
export const unseenChangesText =
  "changes by shell commands, such as sed, mv, git or a formatter, are not known: to find those, search for the file's name";
