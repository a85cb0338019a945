import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { silentLimits } from '../limits';
import { Admission } from './admission';

function arrive(admission: Admission, descriptor: number, remoteAddress = '10.0.0.1') {
  const socket = Object.assign(new EventEmitter(), { remoteAddress, _handle: { fd: descriptor }, destroy: () => {} });
  return { isIn: admission.admit(socket as unknown as Socket), leave: () => socket.emit('close') };
}

describe('connection admission', () => {
  it.each([
    ['a quarter of few descriptors is kept for files', 64, 47, 48],
    ['never more than 1,024', 1_000_000, 998_975, 998_976],
  ])('%s', (_name, maxDescriptors, last, tooHigh) => {
    const admission = new Admission({}, silentLimits(), maxDescriptors);
    expect([arrive(admission, last).isIn, arrive(admission, tooHigh).isIn, arrive(admission, 10).isIn]).toEqual([
      true,
      false,
      true,
    ]);
  });

  it('counts rejections', () => {
    const limits = silentLimits();
    const admission = new Admission({ maxConnections: 1 }, limits, 1024);
    const first = arrive(admission, 10);
    for (let count = 0; count < 100; count += 1) expect(arrive(admission, 11).isIn).toBe(false);
    expect(limits.counts()).toEqual([{ limit: 'maxConnections', user: '', count: 100 }]);
    first.leave();
    expect(arrive(admission, 11).isIn).toBe(true);
  });
});
