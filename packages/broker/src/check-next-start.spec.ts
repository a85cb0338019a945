import { brokerConfig, readOptions, remotingServerConfig } from '@batonmq/config';
import { capabilities } from '.';
import { checkNextStart } from './check-next-start';

const running = readOptions([brokerConfig, remotingServerConfig], { listenPort: 10911 }, 'test');
const files = { list: () => [], stat: () => undefined, readAll: () => undefined } as never;
const check = (update: object) => () => checkNextStart({ ...running, ...update }, running, capabilities, files);

it.each([
  [{ enableControllerMode: true }, 'controllerAddr is missing'],
  [{ brokerRole: 'SLAVE' }, 'brokerId above 0'],
  [{ haListenPort: 10911 }, 'is taken'],
  [{ authorizationEnabled: true }, 'authenticationEnabled is not'],
  [{ aclEnable: true, rocketmqHome: '/opt' }, 'every client would be rejected'],
  [{ haTrustedAddresses: 'everyone' }, 'not an address'],
  [{ metricsExporterType: 'OTLP_GRPC' }, 'needs metricsGrpcExporterTarget'],
  [{ metricsExporterType: 'OTLP_GRPC', metricsGrpcExporterTarget: 'collector:4317x' }, 'not a URL'],
  [
    {
      metricsExporterType: 'OTLP_GRPC',
      metricsGrpcExporterTarget: 'c:4317',
      metricsGrpcExporterHeader: 'a:b,Bad Name:x',
    },
    'header 2',
  ],
  [{ mappedFileSizeCommitLog: 1 << 20 }, 'the files of this store'],
])('refuses the update %j', (update, message) => expect(check(update)).toThrow(message));

it('accepts an update with which the broker starts', () => {
  expect(check({ fileReservedTime: 24, authenticationEnabled: true, authorizationEnabled: true })).not.toThrow();
});
