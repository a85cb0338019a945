import { once } from 'node:events';
import { ReadStream, fstatSync } from 'node:fs';
import { standardInput } from './standard-input';

it('leaves descriptor 0 open when the stream of a redirected file is destroyed', async () => {
  const { ino } = fstatSync(0);
  const redirected = Object.create(ReadStream.prototype) as typeof process.stdin;
  jest.spyOn(process, 'stdin', 'get').mockReturnValue(redirected);

  await once(standardInput().destroy(), 'close');

  expect(fstatSync(0).ino).toBe(ino);
});
