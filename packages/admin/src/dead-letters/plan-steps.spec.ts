import { planSteps } from './plan-steps';
import type { DeadLetter } from './selection';

/** Capital letters are selected. @returns each step as `selected/passed@next` */
async function plan(names: string, count: number, bodyBytes = 1): Promise<string[]> {
  const letters = Array.from(names, (messageId, queueOffset) => ({
    messageId,
    queueOffset,
    body: { length: bodyBytes },
  }));
  const namesOf = (some: DeadLetter[]) => some.map(({ messageId }) => messageId).join('');
  const steps = [];
  for await (const step of planSteps(letters as DeadLetter[], ({ messageId }) => messageId < 'a', count)) {
    steps.push(`${namesOf(step.selected)}/${namesOf(step.passed)}@${step.next}`);
  }
  return steps;
}

it.each([
  ['copies nothing for an empty selection', 'abc', 0, []],
  ['copies nothing for a selection at the head', 'ABcd', 2, ['AB/@2']],
  ['ends at the maximum', 'ABCD', 3, ['ABC/@3']],
  ['records the head before it needs space', 'AbCd', 2, ['A/@1', 'C/bd@4']],
  ['passes over the rest too, which keeps its order', 'aBCd', 1, ['B/aCd@4']],
])('%s', async (_, names, count, steps) => {
  expect(await plan(names, count)).toEqual(steps);
});

it('bounds a step by its letters and by its bytes', async () => {
  expect((await plan('A'.repeat(2049), Infinity)).map((step) => step.split('@')[1])).toEqual(['1024', '2048', '2049']);
  expect(await plan('aBc', 1, 4 << 20)).toEqual(['B/a@2', '/c@3']);
});
