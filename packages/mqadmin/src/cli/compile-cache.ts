import { enableCompileCache } from 'node:module';

// Caches compiled code in the temporary directory to speed up later runs.
enableCompileCache();
