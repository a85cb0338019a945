import { nodeHost, silentLog } from '@batonmq/host';
import { ControllerUsers } from './controller-users';

// The controller's fixture lacks this file. See docs/decisions/0042-format-version.md before changing the bytes.
const FORMAT_1 =
  '[3949192495,[{"cluster":"c","tables":[{"brokerName":"b","users":[{"username":"root","password":"secret"}]}],"groups":[]}]]\n';

it('reads the saved users of format 1', async () => {
  const host = nodeHost(silentLog);
  jest.spyOn(host.files, 'readAll').mockReturnValue(Buffer.from(FORMAT_1));
  jest.spyOn(host.files, 'makeDirs').mockImplementation(() => {
    throw new Error('this test writes no file');
  });
  const client = { invoke: () => Promise.reject(new Error('no broker runs')) };
  const users = new ControllerUsers(host, { usersPath: '/users', client, groups: () => [] }, undefined);
  const started = users.start();
  expect(users.account('root')?.user).toMatchObject({ password: 'secret', userType: 'Super' });
  await started;
  await users.stop();
});
