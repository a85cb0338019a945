import { nodeHalt } from './halt';
import { silentLog } from './log';

it('reports the violation and exits, even if the report fails', () => {
  const exit = jest.spyOn(process, 'exit').mockImplementation(() => undefined as never);
  const writeSync = jest.spyOn(process.getBuiltinModule('node:fs'), 'writeSync').mockImplementation(() => {
    throw new Error('EPIPE');
  });
  nodeHalt(silentLog)('1 is above 0');
  const calls = [...writeSync.mock.calls];
  writeSync.mockRestore();
  expect(calls).toEqual([[2, 'invariant violated: 1 is above 0\n']]);
  expect(exit).toHaveBeenCalledWith(70);
});
