import { readConfig } from './read-config';
import { brokerConfig } from './schemas';

const read = (key: string, value: string) => readConfig(brokerConfig, new Map([[key, value]]), 'x.conf');

it.each(['1s,5s,1m', '1s 5', ''])('refuses the delay levels %j', (value) => {
  expect(() => read('messageDelayLevel', value)).toThrow('separated by spaces');
});

it.each([
  ['04', 0],
  ['4; 16;', 0],
  ['04:00', 1],
  ['04,16', 1],
  ['24', 1],
])('deleteWhen=%s causes %d warnings', (value, count) => {
  expect(read('deleteWhen', value).warnings).toHaveLength(count);
});
