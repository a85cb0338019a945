import {
  checkControllerKeys,
  controllerConfig,
  readOptions,
  remotingServerConfig,
  LiveConfig,
  type ControllerConfig,
  type Options,
  type RemotingServerConfig,
} from '@batonmq/config';
import { codeOf, textOf, type Host } from '@batonmq/host';
import { splitAddresses as splitItems } from '@batonmq/host/internals';
import { ResponseCode, type Response } from '@batonmq/remoting';

/** The keys of a controller and of its remoting server. */
export type ControllerSettings = ControllerConfig & RemotingServerConfig;

const SCHEMAS = [controllerConfig, remotingServerConfig] as const;

/** Completes the given keys with their defaults. @throws ConfigError for an unknown key or an invalid value */
export const readSettings = (host: Pick<Host, 'machine'>, given: Options<ControllerSettings>): ControllerSettings =>
  readOptions(SCHEMAS, given, 'the options of Controller', host.machine);

/** Never to be changed by a request, whatever configBlackList says (controller.md 3.11). */
const ALWAYS_BLACKLISTED = ['configBlackList', 'configStorePath', 'rocketmqHome'];

/** The configuration of this node alone, readable and changeable while it runs (1009, 1010). */
export class ControllerConfiguration {
  private readonly live: LiveConfig<ControllerSettings>;

  /** @param file contents of the `-c` file, which 1010 returns with the known keys */
  constructor(host: Pick<Host, 'files' | 'log'>, config: ControllerSettings, file?: ReadonlyMap<string, string>) {
    this.live = new LiveConfig(host, {
      schemas: SCHEMAS,
      values: { ...config },
      file: config.configStorePath,
      others: file,
      checkStart: checkControllerKeys,
      blackList: [...ALWAYS_BLACKLISTED, ...splitItems(config.configBlackList)],
    });
  }

  get current(): ControllerSettings {
    return this.live.values;
  }

  /** Properties text, sorted by key (1010). */
  text(): string {
    return this.live.text();
  }

  /** Applies properties text, all of it or nothing (1009). */
  async update(body: Buffer | undefined): Promise<Response> {
    if (body === undefined) return { code: ResponseCode.SUCCESS };
    try {
      const { remark } = await this.live.update(body.toString('utf8'));
      return { code: ResponseCode.SUCCESS, ...(remark === undefined ? {} : { remark }) };
    } catch (error) {
      const isForbidden = codeOf(error) === 'CONFIG_FORBIDDEN';
      return { code: isForbidden ? ResponseCode.NO_PERMISSION : ResponseCode.SYSTEM_ERROR, remark: textOf(error) };
    }
  }
}
