import { Fixture } from '../../test/sync-state-fixture';
import type { SyncStateSetOptions } from './sync-state-set';

const PUNCTUAL_MS = 10;
const LATE_MS = 400;

function groupOfThree(options: Partial<SyncStateSetOptions> = {}) {
  const fixture = new Fixture([1, 2, 3], options);
  const { set } = fixture;
  fixture.connect(2, { ack: set.written });
  fixture.connect(3, { ack: set.written });

  const review = (): readonly number[] => {
    const proposal = set.takeProposal(fixture.nowMs);
    if (proposal !== undefined) fixture.accepted(proposal);
    return set.ids;
  };
  /** Writes once a second. Slave 3 acknowledges after `slowerMs`, slave 2 after `fasterMs`. */
  const membersAfter = (seconds: number, slowerMs: number, fasterMs = PUNCTUAL_MS): readonly number[] => {
    for (let second = 0; second < seconds; second++) {
      fixture.write(set.written + 1);
      fixture.advance(fasterMs).ack(2, set.written);
      fixture.advance(slowerMs - fasterMs).ack(3, set.written);
      fixture.advance(1000 - slowerMs);
      review();
    }
    return set.ids;
  };
  return { fixture, review, membersAfter };
}

it('a slave leaves with its third late ack, and stays out until it is punctual', () => {
  const { membersAfter } = groupOfThree();

  expect(membersAfter(2, LATE_MS)).toEqual([1, 2, 3]);
  expect(membersAfter(1, LATE_MS)).toEqual([1, 2]);
  expect(membersAfter(6, LATE_MS)).toEqual([1, 2]);
  expect(membersAfter(3, PUNCTUAL_MS)).toEqual([1, 2, 3]);
});

it('a late slave stays out for 5 s at first, and for twice as long the next time', () => {
  const { membersAfter } = groupOfThree();

  for (const seconds of [5, 10]) {
    membersAfter(3, LATE_MS);
    expect(membersAfter(seconds - 1, PUNCTUAL_MS)).toEqual([1, 2]);
    expect(membersAfter(1, PUNCTUAL_MS)).toEqual([1, 2, 3]);
  }
});

it.each([
  ['the other slave takes half as long', {}, LATE_MS / 2],
  ['sends need it', { minInSyncReplicas: 3 }, PUNCTUAL_MS],
  ['sends do not wait for it', { allAckInSyncStateSet: false }, PUNCTUAL_MS],
  ['the rule is disabled', { lateMs: 0 }, PUNCTUAL_MS],
])('a slow slave stays if %s', (_name, options, fasterMs) => {
  expect(groupOfThree(options).membersAfter(4, LATE_MS, fasterMs)).toEqual([1, 2, 3]);
});

it.each<[string, (fixture: Fixture) => unknown]>([
  ['the other slave disconnects', (fixture) => fixture.disconnect(2)],
  ['nothing is written for 30 s', (fixture) => fixture.advance(30_000)],
])('a late slave returns if %s', (_name, change) => {
  const { fixture, review, membersAfter } = groupOfThree();
  membersAfter(3, LATE_MS);

  change(fixture);

  expect(review()).toContain(3);
});
