import { OUTCOMES, decideLate } from './outcome';

it('lets only a commit and a rollback of the sender replace an outcome that is not final', () => {
  const rows = [...OUTCOMES, undefined].map((outcome) => [
    outcome,
    decideLate(outcome, 'commit'),
    decideLate(outcome, 'rollback'),
    decideLate(outcome, 'check-rollback'),
  ]);
  expect(rows).toEqual([
    ['commit', 'repeat', 'conflict', 'repeat'],
    ['rollback', 'conflict', 'repeat', 'repeat'],
    ['check-rollback', 'apply', 'apply', 'repeat'],
    ['discard', 'apply', 'apply', 'repeat'],
    ['move', 'conflict', 'conflict', 'repeat'],
    [undefined, 'apply', 'apply', 'repeat'],
  ]);
});
