import { anyMachine, parseProperties } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { program } from './program';

const compose = (text: string) =>
  program.compose(nodeHost(silentLog), { map: parseProperties(text), source: 'test', machine: anyMachine });

/** The classes of the components, without those for access control. */
const serversIn = (components: readonly object[]): string[] =>
  components.map((one) => one.constructor.name).filter((name) => name !== 'Object');

describe('mqcontroller', () => {
  it.each([
    ['DLeger', 'controllerDLegerGroup=g\ncontrollerDLegerPeers=n0-127.0.0.1:9877\ncontrollerDLegerSelfId=n0'],
    [
      'jRaft',
      'controllerType=jRaft\njRaftGroupId=g\njRaftServerId=127.0.0.1:9880\njRaftInitConf=127.0.0.1:9880\njRaftControllerRPCAddr=127.0.0.1:9770',
    ],
  ])('composes a controller from %s keys', (_kind, text) => {
    const { components, ready } = compose(text);
    expect(serversIn(components)).toEqual(['Controller']);
    expect(ready()).toEqual(['The Controller Server boot success. serializeType=JSON']);
  });

  it('composes a controller on etcd, and rejects etcd keys for Raft', () => {
    const keys = 'controllerDLegerPeers=n0-a:1\ncontrollerDLegerSelfId=n0\ncontrollerEtcdEndpoints=http://a:2379';
    const { monitoring } = compose(`${keys}\ncontrollerConsensus=etcd`);
    expect([...(monitoring?.metrics ?? [])].map(({ name }) => name)).toContain('batonmq_etcd_usable');
    expect(() => compose(keys)).toThrow(/controllerEtcdEndpoints has no effect/);
  });

  it('needs the etcd package only on etcd, and then names the package', () => {
    const keys = 'controllerDLegerPeers=n0-a:1\ncontrollerDLegerSelfId=n0';
    jest.doMock('@batonmq/controller-etcd', () => {
      throw Object.assign(new Error('not installed'), { code: 'MODULE_NOT_FOUND' });
    });
    try {
      expect(serversIn(compose(keys).components)).toEqual(['Controller']);
      expect(() => compose(`${keys}\ncontrollerConsensus=etcd\ncontrollerEtcdEndpoints=http://a:2379`)).toThrow(
        /install @batonmq\/controller-etcd@\d/,
      );
    } finally {
      jest.dontMock('@batonmq/controller-etcd');
    }
  });

  it('names the key that is missing', () => {
    expect(() => compose('controllerDLegerGroup=g')).toThrow(/controllerDLegerPeers/);
  });
});
