import { CallBatcher, MAX_BATCH_CALLS } from './call-batcher';

function setUp() {
  const tasks: (() => void)[] = [];
  const batcher = new CallBatcher({ endOfTick: (task) => void tasks.push(task) });
  const started: number[] = [];
  const add = (call: number): void => batcher.add(() => started.push(call));
  const endTick = (): void => tasks.splice(0).forEach((task) => task());
  return { started, add, endTick };
}

it('starts the calls of each tick at its end', () => {
  const { started, add, endTick } = setUp();
  add(1);
  add(2);
  expect(started).toEqual([]);
  endTick();
  add(3);
  expect(started).toEqual([1, 2]);
  endTick();
  expect(started).toEqual([1, 2, 3]);
});

it('starts a full batch at once, and keeps the order', () => {
  const { started, add, endTick } = setUp();
  const calls = Array.from({ length: MAX_BATCH_CALLS + 1 }, (_, call) => call);
  calls.forEach(add);
  expect(started).toEqual(calls.slice(0, -1));
  endTick();
  expect(started).toEqual(calls);
});
