/** A style sheet as text. */
declare module "*.css?inline" {
  const rules: string;
  export default rules;
}
