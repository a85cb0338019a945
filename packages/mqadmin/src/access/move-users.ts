import { chmodSync, statSync, writeFileSync } from 'node:fs';
import { ClientError } from '@batonmq/admin';
import {
  exportUsers as readUsers,
  importUsers as writeUsers,
  withoutIneffectiveEntries,
  type UserExport,
} from '@batonmq/admin/internals';
import { checkListedAccount } from '@batonmq/auth';
import { brokerWait } from '../cli/broker-wait';
import { requiredText } from '../cli/flags';
import { readFile } from '../cli/read-file';
import { subcommand } from '../cli/subcommand';
import { done } from '../output/view';

const OWNER_ONLY = 0o600;

const flags = {
  address: requiredText('-b, --brokerAddr <address>', 'broker, host:port'),
  file: requiredText('-f, --file <path>', 'file with the users, their passwords and their policies'),
};

const listOf = (names: readonly string[]): string => names.join(', ') || 'no user';

export const exportUsers = subcommand({
  flags,
  async run({ admin }, { address, file }) {
    const content = await readUsers(admin, address);
    // The import follows the stop of the old brokers, so an error there would be an outage.
    for (const user of content.users) checkListedAccount(user);
    // An existing file would keep its permissions.
    if (statSync(file, { throwIfNoEntry: false })?.isFile()) chmodSync(file, OWNER_ONLY);
    writeFileSync(file, `${JSON.stringify(content, undefined, 2)}\n`, { mode: OWNER_ONLY });
    const count = content.users.length;
    return done([`saved ${count} users of ${address} to ${file}, with their passwords`], { file, count });
  },
});

export const importUsers = subcommand({
  destructive: true,
  flags,
  async run(context, { address, file }) {
    const { admin, confirmAction } = context;
    const content = readExport(file);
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

/** Any other file must be rejected, because an import deletes the users that it does not find there. */
function readExport(file: string): UserExport {
  const text = readFile(file);
  let content: Partial<UserExport> | null = null;
  try {
    content = JSON.parse(text) as Partial<UserExport> | null;
  } catch {
    // The text of a syntax error quotes the file, and so could show a password.
  }
  const { users, hasPolicies } = content ?? {};
  if (Array.isArray(users) && users.every(isComplete) && typeof hasPolicies === 'boolean') {
    for (const user of users) checkListedAccount(user);
    return { users, hasPolicies };
  }
  throw new ClientError('BAD_OPTION', `${file} is not a complete file of mqadmin exportUsers`);
}

const isComplete = (user: Partial<UserExport['users'][number]> | null): boolean =>
  typeof user?.username === 'string' && typeof user.password === 'string' && Array.isArray(user.policies);
