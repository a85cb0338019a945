import { TaskScheduler, type Steps } from '@batonmq/host/internals';
import { ResponseCode, type Response } from '@batonmq/remoting';
import { RegistrationQueue } from './registration-queue';

const OK = { code: ResponseCode.SUCCESS };
const wanted = (): boolean => true;
const nextTick = () => new Promise(setImmediate);

let queue: RegistrationQueue;
let applied: string[];
beforeEach(() => {
  const after = (_delayMs: number, task: () => void) => {
    const immediate = setImmediate(task);
    return () => clearImmediate(immediate);
  };
  queue = new RegistrationQueue(new TaskScheduler({ after }));
  applied = [];
});

function* registration(name: string, stepCount: number): Steps<Response> {
  for (let step = 1; step < stepCount; step += 1) yield;
  applied.push(name);
  return OK;
}

it('applies the registrations of a group in the order of their arrival', async () => {
  const first = queue.enqueue('b', registration('first', 2), wanted);
  void queue.enqueue('b', registration('second', 5), wanted);
  await first;
  await nextTick();

  await queue.enqueue('b', registration('third', 1), wanted);

  expect(applied).toEqual(['first', 'second', 'third']);
});

it('does not delay a small registration of another group', async () => {
  const large = queue.enqueue('b', registration('large', 5), wanted);

  expect(queue.enqueue('other', registration('small', 1), wanted)).toBe(OK);
  expect(await large).toBe(OK);
});

it('responds at once again when the registrations of a group are done', async () => {
  await queue.enqueue('b', registration('large', 2), wanted);
  await nextTick();

  expect(queue.enqueue('b', registration('small', 1), wanted)).toBe(OK);
});

it('drops registrations that are no longer wanted, whether begun or queued', async () => {
  const begun = queue.enqueue('b', registration('begun', 2), () => false);
  const queued = queue.enqueue('b', registration('queued', 1), () => false);

  expect(await begun).toBeUndefined();
  expect(await queued).toBeUndefined();
  expect(applied).toEqual([]);
});

it('continues after a registration that fails', async () => {
  function* malformed(): Steps<Response> {
    yield;
    throw new Error('malformed');
  }

  const failing = queue.enqueue('b', malformed(), wanted);
  const next = queue.enqueue('b', registration('next', 1), wanted);

  await expect(failing).rejects.toThrow('malformed');
  expect(await next).toBe(OK);
});
