import { nodeHost, silentLog } from '@batonmq/host';
import { MessageStore } from '../src';
import { removeTempRoots, tempRoot, testOptions } from './store-fixture';

afterEach(removeTempRoots);

it('a store brings the module for its lock, which Yarn does not let the Host load', async () => {
  const host = nodeHost(silentLog);
  const lock = jest.spyOn(host.files, 'lock');
  const store = new MessageStore(host, testOptions(tempRoot()));
  await store.load();
  await store.stop();
  expect(lock.mock.calls.map(([, loadLevelDb]) => loadLevelDb?.())).toEqual([jest.requireActual('classic-level')]);
});
