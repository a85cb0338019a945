// All packages take the library from here, because bundlers need the variant in lru-cache.mts.
export { LRUCache } from 'lru-cache';
