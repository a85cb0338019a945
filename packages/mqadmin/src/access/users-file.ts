import { evaluate, parse, type ValueNode } from '@humanwhocodes/momoa';
import { ClientError } from '@batonmq/admin';
import type { UserExport } from '@batonmq/admin/internals';
import { checkListedAccount } from '@batonmq/auth';

/** The fields of an object. Each maps to the fields of the objects in its list, or to null. */
interface Fields {
  readonly [name: string]: Fields | null;
}

type User = UserExport['users'][number];

const ENTRY: Fields = { resource: null, actions: null, sourceIps: null, decision: null };
const POLICY: Fields = { policyType: null, entries: ENTRY };
const USER: Fields = { username: null, password: null, userType: null, userStatus: null, policies: POLICY };
const FILE: Fields = { hasPolicies: null, users: USER };

/**
 * Reads a file of `exportUsers`. Any other file must be rejected, because an import deletes the users that it does not
 * find there, and a field that it ignored could be a restriction.
 * @throws ClientError BAD_OPTION; AuthError BAD_USER
 */
export function parseUsersFile(text: string, file: string): UserExport {
  const root = rootOf(text, file);
  const { users, hasPolicies } = (evaluate(root) ?? {}) as Partial<UserExport>;
  if (!Array.isArray(users)) throw incomplete(file, 'expected the list users');
  checkFields(root, FILE, file);
  if (typeof hasPolicies !== 'boolean') throw incomplete(file, 'expected true or false in hasPolicies');
  const odd = users.findIndex((user) => !isCompleteUser(user));
  if (odd >= 0) {
    throw incomplete(file, `user ${odd + 1} needs a username, a password and a list of policies with entries`);
  }

  const names = new Set<string>();
  for (const user of users) {
    checkListedAccount(user);
    if (names.has(user.username)) throw new ClientError('BAD_OPTION', `${file} has the user ${user.username} twice`);
    names.add(user.username);
  }
  return { users: users.map(asBrokersListIt), hasPolicies };
}

const incomplete = (file: string, problem: string): ClientError =>
  new ClientError('BAD_OPTION', `${file} is not a complete file of mqadmin exportUsers: ${problem}`);

function rootOf(text: string, file: string): ValueNode {
  try {
    return parse(text).body;
  } catch (error) {
    // The text of a syntax error quotes the file, and so could show a password.
    const { line, column } = error as { line?: number; column?: number };
    throw incomplete(file, `${line === undefined ? 'it' : `line ${line}, column ${column}`} is not valid JSON`);
  }
}

function checkFields(node: ValueNode, fields: Fields, file: string): void {
  if (node.type === 'Array') for (const { value } of node.elements) checkFields(value, fields, file);
  if (node.type !== 'Object') return;

  const seen = new Set<string>();
  for (const { name: key, value, loc } of node.members) {
    const name = key.type === 'String' ? key.value : key.name;
    if (!Object.hasOwn(fields, name) || seen.has(name)) {
      const problem = `${seen.has(name) ? 'repeated' : 'unknown'} field ${JSON.stringify(name)}`;
      throw new ClientError('BAD_OPTION', `${file}, line ${loc.start.line}: ${problem}`, {
        hint: `expected each of ${Object.keys(fields).join(', ')} at most once`,
      });
    }
    seen.add(name);
    const inner = fields[name];
    if (inner) checkFields(value, inner, file);
  }
}

const isCompleteUser = (user: Partial<User> | null): boolean =>
  typeof user?.username === 'string' &&
  typeof user.password === 'string' &&
  Array.isArray(user.policies) &&
  user.policies.every((policy: Partial<User['policies'][number]> | null) => Array.isArray(policy?.entries));

/** Brokers take these words in any case, and the import compares what they list afterwards. */
const asBrokersListIt = (user: User): User => ({
  ...user,
  userType: user.userType?.toLowerCase().replace(/^./, (first) => first.toUpperCase()),
  userStatus: user.userStatus?.toLowerCase(),
});
