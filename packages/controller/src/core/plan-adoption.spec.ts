import { planAdoption, type UnregisteredBroker } from './plan-adoption';

const one = (brokerId: number, epoch: number, maxOffset: number, isMaster = false): UnregisteredBroker => {
  return { brokerId, address: `10.0.0.${brokerId}:10911`, isMaster, epoch, maxOffset };
};

test.each([
  ['a serving master is kept', [one(1, 3, 50, true), one(2, 3, 40)], { master: 1 }],
  ['also when others are missing', [one(2, 3, 50, true)], { master: 2 }],
  ['of two that serve the one of the later epoch', [one(1, 3, 90, true), one(2, 4, 50, true)], { master: 2 }],
  ['also if it is listed first', [one(1, 4, 50, true), one(2, 3, 90, true)], { master: 1 }],
  ['no master: the best log is listed first', [one(1, 3, 50), one(2, 3, 40)], { syncStateSet: [1] }],
  ['not one that was deposed: all are there', [one(1, 3, 90, true), one(2, 4, 50)], { syncStateSet: [2] }],
  ['not a deposed master: its successor may be down', [one(1, 3, 90, true), one(3, 4, 50)], { wait: /broker 2 may/ }],
  ['no master, all present: the best logs', [one(1, 3, 50), one(2, 3, 40), one(3, 3, 50)], { syncStateSet: [1, 3] }],
  [
    'no master, and the best log may be missing',
    [one(2, 3, 50), one(3, 3, 60)],
    { wait: /broker 1 may have the latest/ },
  ],
  ['no broker is reachable', [], { wait: /none of its brokers/ }],
])('%s', (_name, brokers, expected) => {
  const plan = planAdoption(brokers);
  if ('wait' in expected) expect(plan).toEqual({ wait: expect.stringMatching(expected.wait as RegExp) });
  else expect(plan).toEqual(expected);
});

test('a recently seen broker that does not respond is missing', () => {
  const first = one(1, 3, 50);
  const second = one(2, 3, 60);
  expect(planAdoption([first, second], { silent: [3] })).toEqual({
    wait: expect.stringMatching(/broker 3 may have the latest/),
  });
  expect(planAdoption([{ ...first, isMaster: true }, second], { silent: [3] })).toEqual({ master: 1 });
});

test('an operator can choose although a broker is missing', () => {
  expect(planAdoption([one(2, 3, 50), one(3, 3, 60)], { silent: [4] }, 2)).toEqual({ syncStateSet: [2] });
});

test('waits for an unseen master that replicas still follow', () => {
  const replica = (brokerId: number, epoch: number, follows: string | undefined): UnregisteredBroker => {
    return { ...one(brokerId, epoch, 50), haAddress: `10.0.0.${brokerId}:10912`, follows };
  };
  const unmet = { wait: expect.stringMatching(/10\.0\.0\.3:10912, may have the latest/) };
  expect(planAdoption([replica(1, 3, '10.0.0.3:10912'), replica(2, 3, undefined)])).toEqual(unmet);
  // Their master has stepped down, or they do not know its successor yet.
  expect(planAdoption([replica(1, 3, '10.0.0.2:10912'), replica(2, 3, undefined)])).toEqual({ syncStateSet: [1, 2] });
  expect(planAdoption([replica(1, 3, '10.0.0.3:10912'), replica(2, 4, undefined)])).toEqual({ syncStateSet: [2] });
});

test('a master that only name servers know is waited for', () => {
  const all = [one(1, 3, 50), one(2, 3, 50)];
  const unmet = { wait: expect.stringMatching(/10\.0\.0\.3:10911, may have the latest/) };
  expect(planAdoption(all, { registered: ['10.0.0.2:10911', '10.0.0.3:10911'] })).toEqual(unmet);
  expect(planAdoption(all, { registered: ['10.0.0.2:10911'] })).toEqual({ syncStateSet: [1, 2] });
});

test('while others may be starting, only a serving master is adopted', () => {
  expect(planAdoption([one(1, 3, 50)], { isArriving: true })).toEqual({ wait: expect.stringMatching(/starting/) });
  expect(planAdoption([one(1, 3, 50, true)], { isArriving: true })).toEqual({ master: 1 });
});

test('a broker that follows no master does not hide the absent master of another', () => {
  const idle = { ...one(1, 3, 50), haAddress: 'one:10912' };
  const following = { ...one(2, 3, 50), haAddress: 'two:10912', follows: 'three:10912' };

  expect(planAdoption([idle, following])).toEqual({ wait: expect.stringContaining('three:10912') });
});
