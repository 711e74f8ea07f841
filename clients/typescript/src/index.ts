export { Batch } from "./batch.js";
export { Client } from "./client.js";
export * from "./errors.js";
export type * from "./options.js";
export type * from "./records.js";
export type { Session } from "./session.js";

/** The release of Pangea to which this client belongs. */
export const VERSION: string = "0.5.1";
