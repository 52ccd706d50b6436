/** Files imported `with { type: "text" }`. */
declare module "*.go" {
  const text: string;
  export default text;
}

declare module "*.sh" {
  const text: string;
  export default text;
}
