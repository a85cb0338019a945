import { requireDiscardable } from './expired-log';

const log = { commonEnd: 10, masterStart: 100, ownHistory: 'a', masterHistory: 'a', mayBeMember: false };

it('an expired log of the same history may be discarded', () => {
  expect(() => requireDiscardable(log)).not.toThrow();
});

it.each([{ masterHistory: 'b' }, { ownHistory: undefined, masterHistory: undefined }, { mayBeMember: true }])(
  'an expired log is kept with %o',
  (change) => expect(() => requireDiscardable({ ...log, ...change })).toThrow('needs the log from 10'),
);
