export const MINUTE_MS = 60_000;
/** Longer than a stopped remoting client lets its connections drain. */
export const DRAIN_MS = 2500;
