import { formatProperties, parseProperties, type LiveUpdate } from '@batonmq/config';
import { codeOf, textOf } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import {
  RequestRejected,
  ResponseCode,
  type RequestRouter,
  type Response,
  type RequestHeader,
} from '@batonmq/remoting';
import { ORDER_TOPIC_CONFIG, type KvConfig } from './kv-config';
import type { RouteCache } from './route-cache';
import type { RuntimeConfig } from './runtime-config';

export interface OperatorRequestDeps {
  readonly kv: KvConfig;
  readonly config: RuntimeConfig;
  readonly cache: RouteCache;
  /** Additional properties to report; `config` takes precedence. */
  readonly extraConfig?: (() => string) | undefined;
}

const OK: Response = { code: ResponseCode.SUCCESS };

/** Registers the handlers for KV configuration (100 to 102, 219) and server configuration (318, 319). */
export function handleOperatorRequests(
  router: RequestRouter,
  { kv, config, cache, extraConfig }: OperatorRequestDeps,
): void {
  router.handle(Requests.PutKvConfig, async ({ header }) => {
    const { namespace, key } = namespaceAndKey(header);
    await kv.put(namespace, key, header.value);
    if (namespace === ORDER_TOPIC_CONFIG) cache.drop(key);
    return OK;
  });

  router.handle(Requests.GetKvConfig, ({ header, reply }) => {
    const { namespace, key } = namespaceAndKey(header);
    const value = kv.get(namespace, key);
    if (value !== undefined) return reply({ value });
    return { code: ResponseCode.QUERY_NOT_FOUND, remark: `No config item, Namespace: ${namespace} Key: ${key}` };
  });

  router.handle(Requests.DeleteKvConfig, async ({ header }) => {
    const { namespace, key } = namespaceAndKey(header);
    await kv.delete(namespace, key);
    if (namespace === ORDER_TOPIC_CONFIG) cache.drop(key);
    return OK;
  });

  router.handle(Requests.GetKvListByNamespace, ({ header: { namespace }, reply }) => {
    const table = namespace === undefined ? undefined : kv.namespace(namespace);
    if (table !== undefined) return reply({}, { table: Object.fromEntries(table) });
    return { code: ResponseCode.QUERY_NOT_FOUND, remark: `No config item, Namespace: ${namespace ?? 'null'}` };
  });

  router.handle(Requests.UpdateNamesrvConfig, async ({ body }) => {
    if (body === '') return OK;
    const { remark } = await updateConfig(config, body);
    cache.clear();
    return remark === undefined ? OK : { ...OK, remark };
  });

  router.handle(Requests.GetNamesrvConfig, ({ reply }) => {
    const all = [extraConfig?.() ?? '', config.text()].flatMap((text) => [...parseProperties(text)]);
    return reply({}, formatProperties(new Map(all)));
  });
}

async function updateConfig(config: RuntimeConfig, text: string): Promise<LiveUpdate> {
  try {
    return await config.update(text);
  } catch (error) {
    if (codeOf(error) === 'CONFIG_FORBIDDEN') throw new RequestRejected(ResponseCode.NO_PERMISSION, textOf(error));
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, `${codeOf(error) ?? 'error'}: ${textOf(error)}`);
  }
}

function namespaceAndKey({ namespace, key }: RequestHeader<typeof Requests.GetKvConfig>): {
  namespace: string;
  key: string;
} {
  if (namespace === undefined || key === undefined) {
    throw new RequestRejected(ResponseCode.SYSTEM_ERROR, 'namespace or key is null');
  }
  return { namespace, key };
}
