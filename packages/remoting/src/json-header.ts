import { languageName } from './language-code';
import type { ExtFields, RemotingCommand } from './command';
import { RemotingError } from './errors';
import { MAX_HEADER_VALUES, hasLongKey, hasManyValues, isLargeIndex } from './long-keys';

type Parsed = Record<string, unknown>;

/**
 * Decodes a JSON header with the Java leniency that other clients rely on: unknown or missing members, numbers as
 * strings, numbers and booleans inside extFields, and nulls.
 * @throws RemotingError HEADER_MALFORMED; the connection cannot be resumed
 * @source RemotingSerializable.decode, remoting.md 2.1
 */
export function readJsonHeader(bytes: Buffer, body: Buffer | undefined): RemotingCommand {
  const text = bytes.toString('utf8');
  if (hasManyValues(text)) {
    throw new RemotingError('HEADER_MALFORMED', `the header has more than ${MAX_HEADER_VALUES} values`);
  }
  if (hasLongKey(text)) throw new RemotingError('HEADER_MALFORMED', 'the name of a header field is too long');

  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (cause) {
    throw new RemotingError('HEADER_MALFORMED', `header of ${bytes.length} B is not JSON`, { cause });
  }
  if (parsed === null || typeof parsed !== 'object' || Array.isArray(parsed)) {
    throw new RemotingError('HEADER_MALFORMED', 'header is JSON but not an object');
  }

  const fields = parsed as Parsed;
  const language = fields['language'];
  const remark = fields['remark'];
  return {
    code: int32(fields, 'code'),
    opaque: int32(fields, 'opaque'),
    flag: int32(fields, 'flag'),
    version: int32(fields, 'version'),
    language: language === undefined || language === 'JAVA' ? 'JAVA' : languageName(language),
    remark: typeof remark === 'string' ? remark : undefined,
    extFields: readExtFields(fields['extFields']),
    body,
    serializeType: 'JSON',
    arrivedMs: undefined,
    wasSuspended: undefined,
  };
}

function int32(fields: Parsed, name: string): number {
  const value = fields[name];
  if (value === undefined || value === null || value === '') return 0;
  const number = Math.trunc(Number(value));
  if (!Number.isFinite(number) || number < -0x80000000 || number > 0x7fffffff) {
    throw new RemotingError('HEADER_MALFORMED', `header field ${name} is not an int32: ${String(value).slice(0, 100)}`);
  }
  return number;
}

function readExtFields(value: unknown): ExtFields {
  if (value === undefined || value === null) return {};
  if (typeof value !== 'object' || Array.isArray(value)) {
    throw new RemotingError('HEADER_MALFORMED', 'extFields is not an object');
  }
  const fields = value as Record<string, unknown>;
  for (const name in fields) {
    if (isLargeIndex(name)) {
      throw new RemotingError('HEADER_MALFORMED', 'the name of a header field is a number above 9');
    }
    const item = fields[name];
    if (typeof item === 'string') continue;
    fields[name] =
      item === null || item === undefined ? undefined : typeof item === 'object' ? JSON.stringify(item) : String(item);
  }
  return fields as ExtFields;
}

/** On the wire every value is a string. Returns `fields` itself if that already holds, as it does for relayed ones. */
function withTextValues(fields: ExtFields): ExtFields {
  let texts = fields;
  for (const name in fields) {
    const value = fields[name];
    if (value === undefined || typeof value === 'string') continue;
    if (texts === fields) texts = { ...fields };
    texts[name] = `${value}`;
  }
  return texts;
}

/**
 * The header as Java writes it: members in alphabetical order, no blanks.
 * @param fields a string is their JSON text
 */
export function jsonHeaderText(
  code: number,
  opaque: number,
  flag: number,
  version: number,
  language: string,
  remark: string | undefined,
  fields: ExtFields | string | undefined,
): string {
  const ext = typeof fields === 'object' ? JSON.stringify(withTextValues(fields)) : fields;
  const extPart = ext === undefined ? '' : `"extFields":${ext},`;
  const remarkPart = remark === undefined ? '' : `"remark":${JSON.stringify(remark)},`;
  return `{"code":${code},${extPart}"flag":${flag},"language":"${language}","opaque":${opaque},${remarkPart}"serializeTypeCurrentRPC":"JSON","version":${version}}`;
}
