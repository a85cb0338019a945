import { planDrain, planSpread, type PlacedGroup, type SwitchPlan } from './plan-switches';

/** @param groups each lists machines, the master's first. The letter is the zone; `!` marks a preferred master. */
const groupsOf = (...groups: string[]): PlacedGroup[] =>
  groups.map((line, index) => {
    const [master, ...slaves] = line.split(' ').map((word, at) => {
      const machine = word.replace('!', '');
      return { brokerId: at + 1, address: machine, machine, zone: word[0], priority: word.endsWith('!') ? 1 : 9 };
    });
    return { cluster: 'c', brokerName: `g${index}`, master: master!, slaves };
  });
const textOf = ({ switches }: SwitchPlan): string =>
  switches.map(({ brokerName, to }) => `${brokerName}>${to.machine}`).join(' ');

it.each([
  ['even masters', ['a1 b1', 'b1 a1', 'a1 b1'], ''],
  ['one loaded machine', ['a1 b1 c1', 'a1 b1 c1', 'a1 b1 c1'], 'g0>b1 g1>c1'],
  ['one loaded zone', ['a1 b1', 'a2 b2'], 'g0>b1'],
  ['an idle machine that only a chain reaches', ['a1 b1', 'a1 b1', 'b1 c1'], 'g0>b1 g2>c1'],
  ['a preferred master', ['a1! b1', 'a1 b1'], 'g1>b1'],
  ['no slave in sync', ['a1', 'a1'], ''],
])('spreading with %s', (_, groups, switches) => expect(textOf(planSpread(groupsOf(...groups)))).toBe(switches));

it('spreads many groups with the fewest switches', () => {
  const { switches } = planSpread(groupsOf(...Array.from({ length: 900 }, () => 'a1 b1 c1')));
  expect(['b1', 'c1'].map((machine) => switches.filter(({ to }) => to.machine === machine).length)).toEqual([300, 300]);
});

it('drains a zone to the least loaded machines, and names the groups that cannot leave it', () => {
  const plan = planDrain(
    groupsOf('a1 b1 c1', 'a2 a1 b1 c1', 'b1 a1', 'a1 a2', 'a1 b1! c1'),
    ({ zone }) => zone === 'a',
  );
  expect([textOf(plan), plan.obstacles]).toEqual(['g0>c1 g1>b1 g4>b1', ['g3 has no live in-sync replica elsewhere']]);
});
