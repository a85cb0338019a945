import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

// Until the packages are published, such a command would run whatever someone else publishes under the name.
test('no page installs or runs a BatonMQ package by name', () => {
  const pattern = '(npx|npm install|npm i)( -[a-zA-Z-]+)* (@?batonmq|mq[a-z]+)';
  const { stdout, status } = spawnSync('git', ['grep', '-nE', pattern, '--', '*.md'], { encoding: 'utf8' });
  assert.deepEqual({ stdout, status }, { stdout: '', status: 1 });
});
