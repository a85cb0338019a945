import { ClientError, type Admin } from '@batonmq/admin';
import { clusterChange } from '../cli/cluster-change';
import { clusterQuery } from '../cli/cluster-query';
import { brokerOrCluster, requiredText, brokerSelectorOf, trueOrFalse } from '../cli/flags';
import { properties, type View } from '../output/view';
import { forEachBroker } from './for-each-broker';

/** `key = value` for each of several brokers. */
const perBroker = (all: readonly { address: string; values: ReadonlyMap<string, string> }[]): View => ({
  json: Object.fromEntries(all.map(({ address, values }) => [address, Object.fromEntries(values)])),
  lines: all.flatMap(({ address, values }) => [`============${address}============`, ...properties(values), '']),
});

export const brokerStatus = clusterQuery({
  flags: brokerOrCluster,
  async run({ admin }, where) {
    const locations = await admin.brokers.find(brokerSelectorOf(where));
    const all = await Promise.all(
      locations.map(async ({ address }) => ({ address, values: await admin.brokers.status(address) })),
    );
    const { json } = perBroker(all);
    const many = all.length > 1;
    const lines = all.flatMap(({ address, values }) =>
      [...values]
        .sort(([a], [b]) => (a < b ? -1 : 1))
        .map(([key, value]) => `${many ? `${address.padEnd(24)} ` : ''}${key.padEnd(32)}: ${value}`),
    );
    return { json, lines };
  },
});

export const getBrokerConfig = clusterQuery({
  flags: brokerOrCluster,
  async run({ admin }, where) {
    const locations = await admin.brokers.find(brokerSelectorOf(where));
    return perBroker(
      await Promise.all(
        locations.map(async ({ address }) => ({ address, values: await admin.brokers.config(address) })),
      ),
    );
  },
});

/** RocketMQ brokers report success for unknown keys. BatonMQ's do not list a key that is unset. */
async function hasKey({ brokers }: Admin, address: string, key: string): Promise<boolean> {
  if ((await brokers.config(address)).has(key)) return true;
  // oxlint-disable-next-line typescript/no-require-imports -- the schemas are slow to load, and rarely needed
  const { brokerConfig } = require('@batonmq/config') as typeof import('@batonmq/config');
  return Object.hasOwn(brokerConfig.keys, key) && (await brokers.status(address)).has('batonmqRelease');
}

export const updateBrokerConfig = clusterChange({
  isPerBroker: true,
  flags: {
    ...brokerOrCluster,
    all: trueOrFalse(
      '-a, --updateAllBroker <true|false>',
      'with -c: also update slaves, so that the value survives a failover (default: true)',
    ),
    key: requiredText('-k, --key <key>', 'key'),
    value: requiredText('-v, --value <value>', 'value'),
  },
  async run({ admin }, { all = true, key, value, ...where }) {
    const which = brokerSelectorOf(where);
    const locations =
      all || which.address !== undefined ? await admin.brokers.find(which) : await admin.brokers.masters(which);
    return forEachBroker(
      locations,
      async ({ address }) => {
        if (!(await hasKey(admin, address, key))) {
          throw new ClientError('NOT_FOUND', `the broker ${address} has no key ${key}`);
        }
        return admin.brokers.updateConfig(address, key, value);
      },
      (address) => `update broker config success, ${address}`,
      (remark) => remark,
    );
  },
});
