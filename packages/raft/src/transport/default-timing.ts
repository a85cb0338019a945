/** In ms. Both transports use these, so that a simulation notices a dead connection when production does. */
export const DEFAULT_TIMING = { connectTimeoutMs: 1000, keepAliveMs: 500, lifetimeMs: 5000 };
