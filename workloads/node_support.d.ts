// A protocol runs beside a copy of lib/node/node_support.ts. This declaration leads the type checker to the original.
declare module "*/node_support.ts" {
  export * from "node_support";
}
