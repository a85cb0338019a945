import { silentLog } from '@batonmq/host';
import { updatedNameServers } from './updated-name-servers';

it('follows the file from its first change on, also back to its initial value', () => {
  const values = ['a:1', 'a:1', 'b:1', '', 'a:1'];
  const files = { readAll: () => Buffer.from(`namesrvAddr=${values.shift()}`) } as never;
  const current = updatedNameServers({ files, log: silentLog }, { brokerConfigPath: 'x.conf', namesrvAddr: 'flag:1' });
  expect([current(), current(), current(), current()]).toEqual(['flag:1', 'b:1', 'b:1', 'a:1']);
});
