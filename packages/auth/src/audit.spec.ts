import { silentLog, type Fields } from '@batonmq/host';
import { Audit } from './audit';

function setup() {
  let nowMs = 0;
  const lines: Fields[] = [];
  const log = { ...silentLog, warn: (fields: Fields) => void lines.push(fields) };
  return {
    audit: new Audit({ clock: { monotonicMs: () => nowMs }, log }),
    lines,
    pass: (ms: number) => {
      nowMs += ms;
    },
  };
}
const of = (user: string) => ({ user, request: 10, from: '10.0.0.1:4711', reason: 'no' });

describe('the audit log', () => {
  it('logs 100 distinct denials per ten seconds and counts the rest', () => {
    const { audit, lines, pass } = setup();
    for (let name = 0; name < 5000; name++) audit.rejected(of(`name-${name}`), 'unauthenticated');
    expect(lines.length).toBe(101);
    expect(lines.at(-1)).toMatchObject({ audit: 'rejected', of: 'unauthenticated', most: 100 });
    pass(10_000);
    audit.rejected(of('late'), 'unauthenticated');
    expect(lines.slice(101)).toMatchObject([{ user: 'late', othersLeftOut: 4900 }]);
  });

  it('logs denials of known users during an unauthenticated flood', () => {
    const { audit, lines } = setup();
    for (let name = 0; name < 5000; name++) audit.rejected(of(`name-${name}`), 'unauthenticated');
    audit.rejected(of('shop'));
    expect(lines.at(-1)).toMatchObject({ user: 'shop' });
  });

  it('truncates client-supplied text', () => {
    const { audit, lines } = setup();
    const long = 'x'.repeat(100_000);
    audit.rejected({ ...of(long), resource: long, reason: long });
    expect(JSON.stringify(lines).length).toBeLessThan(1200);
  });
});
