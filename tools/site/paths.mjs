import { join } from 'node:path';

export const SITE = import.meta.dirname;
export const ROOT = join(SITE, '../..');
/** VitePress's input: the repository's pages with rewritten links, and the generated ones. */
export const STAGED = join(SITE, 'dist/pages');
export const HTML = join(SITE, 'dist/html');
/** The path under which the site is served. GitHub Pages puts a project's site under its repository's name. */
export const BASE = process.env['BATONMQ_SITE_BASE'] ?? '/';
