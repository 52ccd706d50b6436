/** A reason not to release that the person who runs the script can remove. It is printed without a stack. */
export class ReleaseRefusal extends Error {}
