import { provenDeletion, suspectedDeletion, type QueueSpan } from './find-deletion';

const LOG_FILE_SIZE = 1000;

const span = (from: number, to: number, more: Partial<QueueSpan> = {}): QueueSpan => ({
  from,
  to,
  formerEnd: 0,
  wasRemoved: false,
  ...more,
});

describe('beside a queue that ended at 200 and began again at 1500, the log proves a deletion', () => {
  it.each([
    ['at that end, without other queues', [], 200],
    ['after a queue that had begun before', [span(100, 300)], 300],
    ['after a queue whose first messages have expired', [span(-Infinity, 300)], 300],
    ['after a queue that had begun before the end of such a queue', [span(250, 400), span(100, 300)], 400],
    ['before a queue that may have begun afterwards', [span(200, 300)], 200],
    ['nowhere, if another queue went on', [span(100, 1600)], 0],
    ['nowhere, if the master may only have cleaned an expired queue', [span(100, 1200)], 0],
  ])('%s', (_, others, expected) => {
    expect(provenDeletion([span(1500, 1600, { formerEnd: 200 }), ...others], LOG_FILE_SIZE)).toBe(expected);
  });
});

it('proves no deletion without a queue that began again', () => {
  expect(provenDeletion([span(-Infinity, 300), span(400, 500)], LOG_FILE_SIZE)).toBe(0);
});

describe('a removed queue that ends at 200 suggests a deletion', () => {
  it.each([
    ['if it is the only one', [], 200],
    ['if the others began afterwards', [span(200, 300)], 200],
    ['but not if another had begun before', [span(100, 300)], 0],
  ])('%s', (_, others, expected) => {
    expect(suspectedDeletion([span(0, 200, { wasRemoved: true }), ...others])).toBe(expected);
  });
});
