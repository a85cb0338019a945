// The tables of contents, which make the pages outside the sidebar reachable.
import { titleOf } from './routes.mjs';

/** The sections of each table, and the staged paths that they list. */
const ENGLISH = {
  Guides: /^(?!(index|contributing|releasing|security|changelog)\.md)[^/]+$|^examples\/index\.md$/,
  Deployment: /^deployment\//,
  Reference: /^reference\//,
  Packages: /^packages\/([^/]+\/)?index\.md$/,
  Project: /^(contributing|releasing|security|changelog)\.md$|^e2e\/((integration|simulation)\/)?index\.md$/,
  'Design decisions': /^decisions\/\d/,
};
const CHINESE = {
  指南: /^zh\/(?!index\.md)[^/]+$/,
  部署: /^zh\/deployment\//,
  '参考（英文）': /^zh\/reference\//,
};

function sectionsOf(staged, patterns) {
  const pages = [...staged.keys()].filter((path) => path.endsWith('.md'));
  const itemOf = (path) => `- [${titleOf(staged.get(path))}](/${path.replace(/md$/, 'html')})`;
  const sections = Object.entries(patterns).map(([name, pattern]) => {
    const items = pages.filter((path) => pattern.test(path)).map(itemOf);
    return `## ${name}\n\n${items.join('\n')}`;
  });
  return sections.join('\n\n');
}

const page = (title, ...parts) => `---\nsearch: false\n---\n\n# ${title}\n\n${parts.join('\n\n')}\n`;

/**
 * @param staged the contents of the site's input, by path
 * @returns the contents of the two tables, by route
 */
export const allPages = (staged) =>
  new Map([
    ['contents', page('All pages', sectionsOf(staged, ENGLISH))],
    [
      'zh/contents',
      page('全部文档', '其余文档只有英文版，见 [All pages](/contents.html)。', sectionsOf(staged, CHINESE)),
    ],
  ]);
