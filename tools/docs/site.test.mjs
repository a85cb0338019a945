// The parts of the documentation site that need none of its dependencies. CI builds the whole site.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { processTerm, tokenize } from '../site/.vitepress/search.mjs';
import { brokenLinks } from '../site/broken-links.mjs';
import { stagePages } from '../site/stage-pages.mjs';

const stage = (contents) => stagePages({ files: Object.keys(contents), read: (file) => contents[file] });

test('links lead to pages, directory listings and copies of source files', () => {
  const staged = stage({
    'docs/glossary.md':
      '[a](../packages/raft#api) [b](../README.md) [c](../deploy) `[d](code)` [e](https://example.org)',
    'README.md': '# BatonMQ',
    'packages/raft/README.md': '# Raft',
    'deploy/broker.conf': 'brokerName=a',
  });
  assert.equal(
    staged.get('glossary.md'),
    '[a](/packages/raft/index.html#api) [b](/introduction.html) [c](/deploy/index.html) `[d](code)` [e](https://example.org)',
  );
  assert.match([...staged.values()].join(), /\(\/source\/deploy\/broker\.conf\.txt\)/);
  assert.match(staged.get('public/source/deploy/broker.conf.txt'), /brokerName=a/);
});

test('the protocol notes can be linked to, but are not searched', () => {
  const staged = stage({
    'docs/glossary.md': '# Glossary\n[a](protocol/broker.md#pull)',
    'docs/protocol/broker.md': '# Broker',
  });
  assert.equal(staged.get('glossary.md'), '# Glossary\n[a](/protocol/broker.html#pull)');
  assert.match(staged.get('protocol/broker.md'), /^---\nsearch: false\n/);
});

test('the home pages keep their own front matter', () => {
  const home = '---\nlayout: home\n---\n';
  const staged = stage({ 'tools/site/home/en.md': home, 'tools/site/home/zh.md': home });
  assert.deepEqual([...staged.values()], [home, home]);
});

test('a link to a missing file is an error', () => {
  assert.throws(() => stage({ 'docs/glossary.md': '[a](../gone.ts)' }), /links to \.\.\/gone\.ts/);
});

test('missing files, missing anchors and resources of other sites are reported', () => {
  const site = {
    'index.html': '<h2 id="部署">',
    'a/b.html': [
      '<a href="../#%E9%83%A8%E7%BD%B2"><a href="https://example.org">',
      '<a class="x" href="/index.html#gone"><img src="gone.png"><script src="//cdn.example/x.js">',
    ].join(''),
  };
  assert.deepEqual(
    brokenLinks(Object.keys(site), (file) => site[file]),
    [
      'a/b.html: /index.html#gone: no such anchor',
      'a/b.html: gone.png: no such file',
      'a/b.html: //cdn.example/x.js: loaded from another site',
    ],
  );
});

test('a Chinese phrase is found inside a sentence', () => {
  const indexed = tokenize('触发Broker的主从切换。');
  const isFound = (query) => tokenize(query).every((token) => indexed.includes(token));
  assert.deepEqual(['主从切换', '如何主备切换', 'Broker', '从主'].map(isFound), [true, true, true, false]);
  assert.deepEqual(tokenize('什么是主题'), ['概念', '主题']);
});

test('an English question and its answer have the same terms', () => {
  const termsOf = (text) => tokenize(text).flatMap((word) => processTerm(word) ?? []);
  assert.deepEqual(termsOf('How do I delete retried messages?'), termsOf('deleting retry message'));
});
