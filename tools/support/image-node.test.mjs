import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { IMAGE_NODE_VERSION } from './image-node.mjs';

test('the tools use the major version of Node.js that the image is built on', () => {
  const dockerfile = readFileSync(new URL('../../deploy/docker/Dockerfile', import.meta.url), 'utf8');
  assert.match(dockerfile, new RegExp(`^ARG BASE=node:${Number.parseInt(IMAGE_NODE_VERSION)}-`, 'm'));
});
