import type { LookupAddress } from 'node:dns';
import { setImmediate } from 'node:timers/promises';
import { codeOf } from '../errors';
import { silentLog } from './log';
import { Resolver } from './resolver';

const answer = (address: string) => async (): Promise<LookupAddress[]> => [{ address, family: 4 }];
const failure = (code: string) => () => Promise.reject(Object.assign(new Error(code), { code }));

it.each([
  ['has a new answer', '10.0.0.2', answer('10.0.0.2')],
  ['fails', '10.0.0.1', failure('EAI_AGAIN')],
  ['hangs', '10.0.0.1', () => new Promise<never>(() => {})],
  ['no longer has the name', 'ENOTFOUND', failure('ENOTFOUND')],
])('if DNS %s, a name that was resolved ahead gives %s', async (_, expected, later) => {
  const ask = jest.fn<Promise<LookupAddress[]>, []>(later).mockImplementationOnce(answer('10.0.0.1'));
  const resolver = new Resolver(silentLog, ask);
  resolver.resolveAhead('broker');
  resolver.resolveAhead('broker');
  await setImmediate();
  const resolve = () => resolver.resolve('broker').then(([first]) => first?.address, codeOf);
  expect(await Promise.all([resolve(), resolve()])).toEqual([expected, expected]);
  expect(ask).toHaveBeenCalledTimes(2);
});
