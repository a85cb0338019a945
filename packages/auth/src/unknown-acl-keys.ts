import { fullWidthHint, nearestKey } from '@batonmq/config';
import { AuthError } from './errors';
import type { YamlMap } from './read-yaml';

const PERMISSION_LISTS = ['topicPerms', 'groupPerms'];

/** @source PlainAccessData */
export const FILE_KEYS = ['globalWhiteRemoteAddresses', 'accounts', 'dataVersion'];
/** @source PlainAccessConfig */
export const ACCOUNT_KEYS = [
  'accessKey',
  'secretKey',
  'whiteRemoteAddress',
  'admin',
  'defaultTopicPerm',
  'defaultGroupPerm',
  ...PERMISSION_LISTS,
];

/**
 * Checks the keys of an ACL 1.0 file, or of one of its accounts.
 * @param place such as `in plain_acl.yml`
 * @returns one warning for each unknown key
 * @throws AuthError BAD_ACL_FILE if one may be a permission list: without its Deny rules, the defaults would apply
 */
export function checkAclKeys(map: YamlMap, known: readonly string[], place: string): string[] {
  const unknown = Object.keys(map).filter((key) => !known.includes(key));
  return unknown.map((key) => {
    // If the separator was mistyped, a secret is part of the key.
    const name = /\w+/.exec(key)?.[0] ?? '';
    const list = nearestKey(name, PERMISSION_LISTS) ?? listResembledBy(name, map[key]);
    if (list !== undefined) {
      throw new AuthError('BAD_ACL_FILE', `the rules under ${name} ${place} would have no effect`, {
        hint: fullWidthHint(key) ?? `write exactly ${list}, indented with spaces like the secretKey of its account`,
      });
    }
    const nearest = nearestKey(name, known);
    return `unknown key ${name} ${place} is ignored${nearest === undefined ? '' : `; did you mean ${nearest}?`}`;
  });
}

/** Whatever its name, a list of rules is one. */
function listResembledBy(name: string, value: unknown): string | undefined {
  const hasRules = [value].flat().some((item) => /=\s*(DENY|PUB|SUB)/i.test(String(item)));
  if (!hasRules && !/^(topic|group)s?_?perm/i.test(name)) return undefined;
  return /group/i.test(name) ? 'groupPerms' : 'topicPerms';
}
