import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Capability } from '@batonmq/broker';
import { pair } from '@batonmq/message';
import { stateConformance, type StateSubject } from '@batonmq/testing';
import { transformSync } from '@swc/core';
import { CRASH_STEP, send, subjects } from './subjects';

/** The example is an ES module, and its imports must resolve to the sources that this spec uses. */
function readExample(): Capability {
  const source = readFileSync(join(__dirname, '../../../../examples/state-machine.mjs'), 'utf8');
  const exports: { pacing?: Capability } = {};
  const { code } = transformSync(source, { jsc: { target: 'esnext' }, module: { type: 'commonjs' } });
  new Function('require', 'exports', code)(jest.requireActual.bind(jest), exports);
  return exports.pacing as Capability;
}

const example: StateSubject = {
  capabilities: [readExample()],
  send: (broker, body) => send(broker, body, pair('PACED', 'true')),
  settleMs: 1000,
  outputTopic: 'T',
};

describe.each(Object.entries<StateSubject>({ ...subjects, 'the example': example }))('%s', (_feature, subject) => {
  it.each(Object.entries(stateConformance))('%s', async (_name, check) => {
    expect(await check({ ...subject, crashStep: CRASH_STEP })).toEqual([]);
  });
});
