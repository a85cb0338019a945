import { ClientError } from '@batonmq/admin';
import { requiredText } from '../cli/flags';
import { subcommand } from '../cli/subcommand';

const container = requiredText('-c, --brokerContainerAddr <address>', 'the broker container, host:port');

export const addBroker = subcommand({
  flags: {
    container,
    path: requiredText('-b, --brokerConfigPath <file>', "the broker's configuration file, on the container's machine"),
  },
  async run({ admin, printNote }, { container: address, path }) {
    const remark = await admin.containers.addBroker(address, path);
    if (remark !== undefined) printNote(remark);
    return { json: { address, path, remark }, lines: [`add broker to ${address} success`] };
  },
});

export const removeBroker = subcommand({
  destructive: true,
  flags: { container, identity: requiredText('-b, --brokerIdentity <identity>', 'clusterName:brokerName:brokerId') },
  async run({ admin, confirmAction, printNote }, { container: address, identity }) {
    const [, brokerClusterName, brokerName, id] = /^([^:]+):([^:]+):(-?\d{1,15})$/.exec(identity.trim()) ?? [];
    if (brokerClusterName === undefined || brokerName === undefined) {
      const expected = 'clusterName:brokerName:brokerId';
      throw new ClientError('BAD_OPTION', `--brokerIdentity: expected ${expected}, found ${JSON.stringify(identity)}`);
    }
    await confirmAction(`stop the broker ${identity} and remove it from ${address}`);
    const remark = await admin.containers.removeBroker(address, {
      brokerClusterName,
      brokerName,
      brokerId: Number(id),
    });
    if (remark !== undefined) printNote(remark);
    return { json: { address, identity, remark }, lines: [`remove broker from ${address} success`] };
  },
});
