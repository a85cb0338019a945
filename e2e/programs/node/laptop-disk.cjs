// Preloaded with --require: every disk appears to have 80 of 1,000 GiB free.
const BLOCKS_PER_GIB = 1 << 18;
const free = 80 * BLOCKS_PER_GIB;
require('node:fs').statfsSync = () => ({ bsize: 4096, blocks: 1000 * BLOCKS_PER_GIB, bfree: free, bavail: free });
