// Bundlers select this file by the `module` condition, and so get the library's ES module. Its CommonJS build requires
// `node:diagnostics_channel`, which fails in an ESM bundle.
export { LRUCache } from 'lru-cache';
