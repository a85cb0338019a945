import { ClientError } from '@batonmq/admin';
import { changeEach } from '@batonmq/admin/internals';
import { requiredText } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { properties, type View } from '../output/view';
import { controllers } from './groups';

export const getControllerMetaData = subcommand({
  flags: { controllerAddress: controllers },
  async run({ admin }): Promise<View> {
    const leader = await admin.controllers.leader();
    const metadata = await admin.controllers.metadata(leader);
    const { group, controllerLeaderId, term, peers = '', learners = '', consensus } = metadata;
    const members = peers.split(';').filter(Boolean);
    const hasNoVote = (peer: string): boolean => learners.split(';').some((id) => peer.startsWith(`${id}:`));
    return {
      json: { group, leaderId: controllerLeaderId, leaderAddress: leader, term, peers: members, consensus },
      lines: [
        '',
        `#ControllerGroup\t${group ?? 'null'}`,
        `#ControllerLeaderId\t${controllerLeaderId ?? 'null'}`,
        `#ControllerLeaderAddress\t${leader}`,
        ...(consensus === undefined ? [] : [`#Consensus\t${consensus}`]),
        ...members.map((peer) => `${hasNoVote(peer) ? '#Learner:' : '#Peer:'}\t${peer}`),
      ],
    };
  },
});

export const getControllerConfig = subcommand({
  flags: { controllerAddress: controllers },
  async run({ admin }) {
    const all = await Promise.all(
      (await admin.controllers.all()).map(
        async (address) => [address, await admin.controllers.config(address)] as const,
      ),
    );
    return {
      json: Object.fromEntries(all.map(([address, values]) => [address, Object.fromEntries(values)])),
      lines: all.flatMap(([address, values]) => [`============${address}============`, ...properties(values)]),
    };
  },
});

export const updateControllerConfig = subcommand({
  flags: {
    controllerAddress: controllers,
    key: requiredText('-k, --key <key>', 'key'),
    value: requiredText('-v, --value <value>', 'value'),
  },
  async run({ admin }, { key, value }) {
    const addresses = await admin.controllers.all();
    const remarks = new Set<string>();
    const servers = addresses.map((address) => ({ address }));
    await changeEach(servers, async ({ address }) => {
      if (!(await admin.controllers.config(address)).has(key)) {
        throw new ClientError('NOT_FOUND', `the controller ${address} has no key ${key}`);
      }
      const remark = await admin.controllers.updateConfig(address, key, value);
      if (remark !== undefined) remarks.add(remark);
    });
    return {
      json: { addresses, key, value, remarks: [...remarks] },
      lines: [`update controller config success![${addresses.join(', ')}]`, `${key} : ${value}`, ...remarks],
    };
  },
});
