import { join } from 'node:path';

export const SITE = import.meta.dirname;
export const ROOT = join(SITE, '../..');
/** VitePress's input: the repository's pages with rewritten links, and the generated ones. */
export const STAGED = join(SITE, 'dist/pages');
export const HTML = join(SITE, 'dist/html');
