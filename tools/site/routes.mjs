const RENAMED = new Map([
  ['README.md', 'introduction'],
  ['README.zh-CN.md', 'zh/introduction'],
  ['docs/README.md', 'contents'],
  ['docs/zh/README.md', 'zh/contents'],
  ['tools/site/home/en.md', 'index'],
  ['tools/site/home/zh.md', 'zh/index'],
]);

/**
 * Where the site has a Markdown file: `docs/glossary.md` is `glossary`, and `packages/raft/README.md` is
 * `packages/raft/index`.
 */
export const routeOf = (file) =>
  RENAMED.get(file) ??
  file
    .replace(/^docs\//, '')
    .replace(/README\.md$/, 'index')
    .replace(/\.md$/, '')
    .toLowerCase();

/** The first heading of a page, without code marks. */
export const titleOf = (page) => /^# (.+)$/m.exec(page)?.[1].replaceAll('`', '');
