import { DEFAULT_GROUP, groupSettings } from './group-settings';

const customized = (next: unknown) => ({ customizedRetryPolicy: { next } });

it.each([
  ['no policy', null, DEFAULT_GROUP.retry],
  ['steps that are no list', customized({ length: 1 }), DEFAULT_GROUP.retry],
  ['steps that are no durations', customized([{ 34: 0 }, 5, -1]), { nextMs: [5] }],
  ['too many steps', customized(Array(4000).fill(1)), { nextMs: Array(256).fill(1) }],
  [
    'nested factors',
    { type: 'EXPONENTIAL', exponentialRetryPolicy: { initial: [{}], max: 9, multiplier: {} } },
    { initialMs: 5000, maxMs: 9, multiplier: 2 },
  ],
])('keeps only a few numbers for %s', (_, groupRetryPolicy, retry) => {
  expect(groupSettings({ groupRetryPolicy }).retry).toMatchObject(retry);
});
