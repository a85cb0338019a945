import { ClientError } from '@batonmq/admin';
import { ResponseCode, responseCodeOf } from '@batonmq/admin/internals';
import { textOf } from '@batonmq/host';
import { absent } from '../cli/absence';
import { brokerWait } from '../cli/broker-wait';
import { requiredText } from '../cli/flags';
import { subcommand } from '../cli/subcommand';

const container = requiredText('-c, --brokerContainerAddr <address>', 'the broker container, host:port');

export const addBroker = subcommand({
  flags: {
    container,
    path: requiredText('-b, --brokerConfigPath <file>', "the broker's configuration file, on the container's machine"),
  },
  async run(context, { container: address, path }) {
    const { admin, printNote } = context;
    await brokerWait(context).forAddress(address);
    const remark = await admin.containers.addBroker(address, path);
    if (remark !== undefined) printNote(remark);
    return { json: { address, path, remark }, lines: [`add broker to ${address} success`] };
  },
});

export const removeBroker = subcommand({
  destructive: true,
  flags: { container, identity: requiredText('-b, --brokerIdentity <identity>', 'clusterName:brokerName:brokerId') },
  async run(context, { container: address, identity }) {
    const { admin, confirmAction, printNote } = context;
    const [, brokerClusterName, brokerName, id] = /^([^:]+):([^:]+):(-?\d{1,15})$/.exec(identity.trim()) ?? [];
    if (brokerClusterName === undefined || brokerName === undefined) {
      const expected = 'clusterName:brokerName:brokerId';
      throw new ClientError('BAD_OPTION', `--brokerIdentity: expected ${expected}, found ${JSON.stringify(identity)}`);
    }
    await brokerWait(context).forAddress(address);
    await confirmAction(`stop the broker ${identity} and remove it from ${address}`);

    let remark: string | undefined;
    try {
      remark = await admin.containers.removeBroker(address, { brokerClusterName, brokerName, brokerId: Number(id) });
    } catch (error) {
      if (responseCodeOf(error) !== ResponseCode.BROKER_NOT_EXIST) throw error;
      return absent(`${address} has no broker ${identity}: ${textOf(error)}`);
    }
    if (remark !== undefined) printNote(remark);
    return { json: { address, identity, remark }, lines: [`remove broker from ${address} success`] };
  },
});
