import { writeSync } from 'node:fs';
import { nodeHalt } from './halt';
import { silentLog } from './log';

jest.mock('node:fs', () => ({ writeSync: jest.fn() }));

it('reports the violation and exits, even if the report fails', () => {
  const exit = jest.spyOn(process, 'exit').mockImplementation(() => undefined as never);
  jest.mocked(writeSync).mockImplementation(() => {
    throw new Error('EPIPE');
  });
  nodeHalt(silentLog)('1 is above 0');
  expect(writeSync).toHaveBeenCalledWith(2, 'invariant violated: 1 is above 0\n');
  expect(exit).toHaveBeenCalledWith(70);
});
