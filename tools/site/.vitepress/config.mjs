import { join } from 'node:path';
import { BASE, HTML, SITE, STAGED } from '../paths.mjs';
import { markdown } from './markdown.mjs';
import { chinese, english } from './navigation.mjs';
import { search } from './search.mjs';

export default {
  title: 'BatonMQ',
  base: BASE,
  srcDir: STAGED,
  outDir: HTML,
  cacheDir: join(SITE, 'dist/cache'),
  // broken-links.mjs checks the output instead, including anchors, sidebars and the API reference.
  ignoreDeadLinks: true,
  metaChunk: true,
  head: [['link', { rel: 'icon', href: `${BASE}logo.svg` }]],
  markdown,
  // The search index and the longest pages exceed the default; they are loaded on demand.
  vite: { build: { chunkSizeWarningLimit: 2000 } },
  // Most pages have no translation, so the language menu leads to the home pages.
  // Most pages are not in the sidebar either, so there is no previous or next page.
  themeConfig: { logo: '/logo.svg', i18nRouting: false, docFooter: { prev: false, next: false }, search },
  locales: {
    root: {
      label: 'English',
      lang: 'en',
      description: "RocketMQ 5's controller mode for Node.js",
      themeConfig: english,
    },
    zh: {
      label: '简体中文',
      lang: 'zh-CN',
      description: 'RocketMQ 5 Controller 模式的 Node.js 实现',
      themeConfig: chinese,
    },
  },
};
