import { ResponseCode, responseCodeOf } from '@batonmq/admin/internals';
import { textOf } from '@batonmq/host';
import { absent } from '../cli/absence';
import { flag, requiredText } from '../cli/flags';
import { readFile } from '../cli/read-file';
import { subcommand, type Context } from '../cli/subcommand';
import { done } from '../output/view';
import { areIntended, controllers } from './groups';
import { overwriteFlag, writeOutputFile } from '../export/output-file';

const peerId = requiredText('-i, --peerId <id>', 'controllerDLegerSelfId of the controller');

export const addControllerPeer = subcommand({
  flags: {
    controllerAddress: controllers,
    peerId,
    address: requiredText('-p, --peerAddress <address>', 'host:port of the new controller, which must be running'),
  },
  async run({ admin }, { peerId: id, address }) {
    await admin.controllers.addPeer(id, address);
    return done([`${id} at ${address} is a learner; it votes as soon as it has caught up`], { id, address });
  },
});

async function isPeer({ admin }: Context, id: string): Promise<boolean> {
  const { peers = '' } = await admin.controllers.metadata(await admin.controllers.leader());
  return peers.split(';').some((peer) => peer.startsWith(`${id}:`));
}

export const removeControllerPeer = subcommand({
  destructive: true,
  flags: { controllerAddress: controllers, peerId },
  async run(context, { controllerAddress, peerId: id }) {
    const { admin, confirmAction } = context;
    await confirmAction(`remove the controller ${id} from its group; it will not rejoin automatically`);
    try {
      await admin.controllers.removePeer(id);
    } catch (error) {
      const isUnknown =
        responseCodeOf(error) === ResponseCode.CONTROLLER_INVALID_REQUEST && !(await isPeer(context, id));
      if (!isUnknown || !(await areIntended(context, controllerAddress))) throw error;
      return absent(`there is no controller ${id}: ${textOf(error)}`);
    }
    return done([`${id} is no longer a member`], { id });
  },
});

const file = requiredText('-f, --file <file>', 'a JSON file');

export const saveControllerState = subcommand({
  flags: { controllerAddress: controllers, file, overwrite: overwriteFlag },
  async run({ admin }, { file: path, overwrite }) {
    const state = await admin.controllers.saveState();
    writeOutputFile(path, state, overwrite);
    return done([`saved ${state.length} characters to ${path}`], { file: path });
  },
});

export const restoreControllerState = subcommand({
  destructive: true,
  flags: {
    controllerAddress: controllers,
    file,
    overwrite: flag('--overwrite', 'also replace existing groups'),
  },
  async run({ admin, confirmAction }, { file: path, overwrite }) {
    const state = readFile(path);
    await confirmAction(
      `restore ${overwrite ? 'all groups' : 'the groups that the controllers do not know'} from ${path}`,
    );
    const restored = await admin.controllers.restoreState(state, overwrite);
    return done([`restored ${restored} groups`], { restored });
  },
});
