import { dirname } from 'node:path';
import { remotingServerConfig, LiveConfig } from '@batonmq/config';
import { codeOf, textOf, type Host } from '@batonmq/host';
import { splitAddresses } from '@batonmq/host/internals';
import { Requests, standardRequests, diagnosticsField } from '@batonmq/protocol';
import { RequestRouter, ResponseCode, writeJson, type Peer, type Response } from '@batonmq/remoting';
import type { BrokerContainer } from './broker-container';
import { containerConfig, pathsOf, type ContainerConfig } from './keys';
import { checkRequestedPath } from './paths';

/** By error code. Other errors are a SYSTEM_ERROR, as in RocketMQ. */
const RESPONSE_CODES: Readonly<Record<string, number>> = {
  PATH_FORBIDDEN: ResponseCode.NO_PERMISSION,
  CONFIG_FORBIDDEN: ResponseCode.NO_PERMISSION,
  BROKER_NOT_FOUND: ResponseCode.BROKER_NOT_EXIST,
};

/**
 * Routes the four requests of a container.
 * @param file the container's configuration file, if it has one
 * @returns also `isWaiting`, for the servers: a broker's start can take longer than their idle timeout
 * @source BrokerContainerProcessor
 */
export function containerRouter(
  host: Host,
  container: BrokerContainer,
  config: ContainerConfig,
  file: string | undefined,
): { router: RequestRouter; isWaiting: (peer: Peer) => boolean } {
  const listed = pathsOf(config.brokerConfigPaths);
  const directories =
    config.brokerConfigDirs === undefined
      ? [...new Set([...(file === undefined ? [] : [file]), ...listed].map((path) => dirname(path)))]
      : pathsOf(config.brokerConfigDirs);
  const live = new LiveConfig(host, {
    schemas: [containerConfig, remotingServerConfig],
    values: config,
    file,
    blackList: ['rocketmqHome', ...splitAddresses(config.configBlackList)],
  });
  const dataVersion = { counter: 0, stateVersion: 0, timestamp: host.clock.wallMs() };

  const running = new Set<{ readonly peerId: number }>();

  /** Logs each change with its sender. @param change returns the remark for the operator */
  const logged = async (
    what: 'addBroker' | 'removeBroker' | 'updateBrokerConfig',
    about: object,
    { id, remote }: Peer,
    change: () => Promise<string | undefined>,
  ) => {
    const request = { peerId: id };
    running.add(request);
    try {
      const remark = await change();
      host.log.info({ ...about, remote }, `${what} completed`);
      return { code: ResponseCode.SUCCESS, ...(remark === undefined ? {} : { remark }) } satisfies Response;
    } catch (error) {
      const code = codeOf(error) ?? 'UNEXPECTED';
      host.log.warn({ ...about, remote, code, error: textOf(error) }, `${what} failed`);
      return { code: RESPONSE_CODES[code] ?? ResponseCode.SYSTEM_ERROR, remark: `${textOf(error)} [${code}]` };
    } finally {
      running.delete(request);
    }
  };

  const router = new RequestRouter();
  router.declare(standardRequests.values());
  router.handle(Requests.AddBroker, ({ header: { configPath = '' }, peer }) =>
    logged('addBroker', { configPath }, peer, async () => {
      const added = await container.add(checkRequestedPath(host.files, configPath, directories));
      if (listed.includes(added.file)) return undefined;
      return `add ${added.file} to brokerConfigPaths, or the container will not start it after a restart`;
    }),
  );
  router.handle(Requests.RemoveBroker, ({ header, peer }) =>
    logged('removeBroker', header, peer, async () => {
      const removed = await container.remove(header);
      if (!listed.includes(removed.file)) return undefined;
      return `remove ${removed.file} from brokerConfigPaths, or the container will start it again after a restart`;
    }),
  );
  router.handle(Requests.UpdateBrokerConfig, ({ body, peer }) =>
    logged('updateBrokerConfig', {}, peer, async () => (await live.update(body)).remark),
  );
  router.handle(Requests.GetBrokerConfig, ({ header, reply }) =>
    reply(
      {
        version: String(writeJson(dataVersion)),
        ...(header.withDiagnostics && diagnosticsField(host.diagnostics.report())),
      },
      live.text(),
    ),
  );
  return { router, isWaiting: ({ id }) => [...running].some(({ peerId }) => peerId === id) };
}
