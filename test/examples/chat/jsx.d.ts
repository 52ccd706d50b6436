// The example is checked without React's types, which would allow `key` on every component.
declare namespace JSX {
  interface IntrinsicAttributes {
    key?: unknown;
  }
}
