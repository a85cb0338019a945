import { ClientError } from '@batonmq/admin';
import { lacks, withAbsence } from '../cli/absence';
import { brokerWait } from '../cli/broker-wait';
import { requiredText } from '../cli/flags';
import { subcommand, type Subcommand } from '../cli/subcommand';
import { done, properties } from '../output/view';

const namespace = requiredText('-s, --namespace <name>', 'namespace');
const key = requiredText('-k, --key <key>', 'key');
const value = requiredText('-v, --value <value>', 'value');

export const getNamesrvConfig = subcommand({
  flags: {},
  async run({ admin }) {
    const all = await admin.nameServers.config();
    const json = Object.fromEntries([...all].map(([address, values]) => [address, Object.fromEntries(values)]));
    return {
      json,
      lines: [...all].flatMap(([address, values]) => [`============${address}============`, ...properties(values)]),
    };
  },
});

export const updateNamesrvConfig = subcommand({
  flags: { key, value },
  async run({ admin }, { key: name, value: text }) {
    const remarks = await admin.nameServers.updateConfig(name, text);
    return done([
      `update name server config success!${admin.nameServers.addresses.join(';')}`,
      `${name} : ${text}`,
      ...remarks,
    ]);
  },
});

export const updateKvConfig = subcommand({
  flags: { namespace, key, value },
  async run({ admin }, { namespace: space, key: name, value: text }) {
    await admin.nameServers.setValue(space, name, text);
    return done(['create or update kv config to namespace success.']);
  },
});

export const deleteKvConfig = subcommand({
  destructive: true,
  flags: { namespace, key },
  async run({ admin, confirmAction }, { namespace: space, key: name }) {
    await confirmAction(`delete ${name} from the namespace ${space} at ${admin.nameServers.addresses.join(', ')}`);
    const wasAbsent = await lacks(admin.nameServers.hasValue(space, name));
    await admin.nameServers.deleteValue(space, name);
    const view = done(['delete kv config from namespace success.']);
    return withAbsence(view, wasAbsent, `no name server had ${name} in the namespace ${space}`);
  },
});

const brokerName = { brokerName: requiredText('-b, --brokerName <name>', 'broker name') };

const writePerm = (isWritable: boolean): Subcommand<typeof brokerName> =>
  subcommand({
    flags: brokerName,
    async run(context, { brokerName: name }) {
      const { admin } = context;
      await brokerWait(context).forRegistration({ brokerName: name });
      const counts = await admin.nameServers.setWritable(name, isWritable);
      if ([...counts.values()].every((count) => count === 0)) {
        throw new ClientError('NOT_FOUND', `no name server has a route to the broker ${name}`);
      }
      const verb = isWritable ? 'add' : 'wipe';
      const lines = [...counts].map(
        ([address, count]) => `${verb} write perm of broker[${name}] in name server[${address}] OK, ${count}`,
      );
      return done(lines, Object.fromEntries(counts));
    },
  });

export const wipeWritePerm = writePerm(false);
export const addWritePerm = writePerm(true);
