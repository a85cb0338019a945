import {
  exportUsers as readUsers,
  importUsers as writeUsers,
  withoutIneffectiveEntries,
} from '@batonmq/admin/internals';
import { checkListedAccount } from '@batonmq/auth';
import { brokerWait } from '../cli/broker-wait';
import { requiredText } from '../cli/flags';
import { readFile } from '../cli/read-file';
import { subcommand } from '../cli/subcommand';
import { done } from '../output/view';
import { parseUsersFile } from './users-file';
import { overwriteFlag, writeOutputFile } from '../export/output-file';

const OWNER_ONLY = 0o600;

const flags = {
  address: requiredText('-b, --brokerAddr <address>', 'broker, host:port'),
  file: requiredText('-f, --file <path>', 'file with the users, their passwords and their policies'),
};

const listOf = (names: readonly string[]): string => names.join(', ') || 'no user';

export const exportUsers = subcommand({
  flags: { ...flags, overwrite: overwriteFlag },
  async run({ admin }, { address, file, overwrite }) {
    const content = await readUsers(admin, address);
    // The import follows the stop of the old brokers, so an error there would be an outage.
    for (const user of content.users) checkListedAccount(user);
    writeOutputFile(file, `${JSON.stringify(content, undefined, 2)}\n`, overwrite, OWNER_ONLY);
    const count = content.users.length;
    return done([`saved ${count} users of ${address} to ${file}, with their passwords`], { file, count });
  },
});

export const importUsers = subcommand({
  destructive: true,
  flags,
  async run(context, { address, file }) {
    const { admin, confirmAction } = context;
    const content = parseUsersFile(readFile(file), file);
    await brokerWait(context).forAddress(address);
    const users = await withoutIneffectiveEntries(admin, address, content.users, ({ username }, reason) =>
      context.printNote(`a policy of ${username} is left out: ${reason}`),
    );
    const result = await writeUsers(admin, address, { ...content, users }, ({ written, deleted }) =>
      confirmAction(`write ${listOf(written)} and delete ${listOf(deleted)} at ${address}`),
    );
    return done([`wrote ${listOf(result.written)} and deleted ${listOf(result.deleted)} at ${address}`], result);
  },
});
