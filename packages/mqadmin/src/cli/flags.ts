import { ClientError } from '@batonmq/admin';
import { TIME_FORMS, parseTime } from './parse-time';

/** A subcommand option and its parser. */
export interface Flag<T> {
  /** In commander syntax: `-t, --topic <name>`, or `<node>` for a positional argument. */
  readonly definition: string;
  readonly description: string;
  readonly required: boolean;
  /** Whether the values of a repeated option are joined with commas. Otherwise a second value is refused. */
  readonly isList?: boolean;
  /** @param text true for a flag without a value */
  read(text: string | true | undefined): T;
}

export type Flags = Readonly<Record<string, Flag<unknown>>>;
export type ValuesOf<F extends Flags> = { readonly [K in keyof F]: F[K] extends Flag<infer T> ? T : never };

const invalidOption = (definition: string, expected: string, found: unknown, hint?: string): ClientError =>
  new ClientError(
    'BAD_OPTION',
    `${definition.replace(/^.*--/, '--')}: expected ${expected}, found ${JSON.stringify(found)}`,
    { hint },
  );

export const text = (definition: string, description: string): Flag<string | undefined> => ({
  definition,
  description,
  required: false,
  read: (value) => (value === true ? undefined : value),
});

/** Names that are separated by commas, semicolons or spaces. The option can be repeated. */
export const list = (definition: string, description: string): Flag<string[]> => ({
  definition,
  description,
  required: false,
  isList: true,
  read: (value) => (typeof value === 'string' ? value.split(/[;,\s]/).filter(Boolean) : []),
});

export const requiredText = (definition: string, description: string): Flag<string> => ({
  definition,
  description,
  required: true,
  read: String,
});

/** A boolean switch without a value. */
export const flag = (definition: string, description: string): Flag<boolean> => ({
  definition,
  description,
  required: false,
  read: (value) => value === true,
});

/** An option with an explicit `true` or `false` value, as in RocketMQ's tool. */
export const trueOrFalse = (definition: string, description: string): Flag<boolean | undefined> => ({
  definition,
  description,
  required: false,
  read: (value) => {
    if (value === undefined) return undefined;
    const word = String(value).trim().toLowerCase();
    if (word !== 'true' && word !== 'false') throw invalidOption(definition, 'true or false', value);
    return word === 'true';
  },
});

function parseInteger(definition: string, value: string | true): number {
  const number = typeof value === 'string' && /^-?\d+$/.test(value.trim()) ? Number(value) : Number.NaN;
  // RocketMQ users pass Long.MAX_VALUE for "unbounded".
  if (number > Number.MAX_SAFE_INTEGER) return Number.MAX_SAFE_INTEGER;
  if (!Number.isSafeInteger(number)) throw invalidOption(definition, 'a whole number', value);
  return number;
}

export const integer = (definition: string, description: string): Flag<number | undefined> => ({
  definition,
  description,
  required: false,
  read: (value) => (value === undefined ? undefined : parseInteger(definition, value)),
});

export const integerOr = (absent: number, definition: string, description: string): Flag<number> => ({
  definition,
  description: `${description} (default: ${absent})`,
  required: false,
  read: (value) => (value === undefined ? absent : parseInteger(definition, value)),
});

export const requiredInteger = (definition: string, description: string): Flag<number> => ({
  definition,
  description,
  required: true,
  read: (value) => parseInteger(definition, value ?? ''),
});

const DAY_MS = 86_400_000;

function readTime(definition: string, value: string): number {
  const parsed = parseTime(value, Date.now());
  if ('ms' in parsed) return parsed.ms;
  throw invalidOption(definition, TIME_FORMS, value, parsed.problem);
}

export const time = (definition: string, description: string): Flag<number | undefined> => ({
  definition,
  description: `${description}: ${TIME_FORMS}`,
  required: false,
  read: (value) => (typeof value === 'string' ? readTime(definition, value) : undefined),
});

/** The time of an offset reset. As in RocketMQ's tool, -1 is the end of the queues. @throws ClientError BAD_OPTION */
export function readResetTime(definition: string, value: string): number | 'end' {
  if (value.trim() === '-1') return 'end';
  const ms = readTime(definition, value);
  // A slip in the year would skip the whole backlog. A day allows for any time zone.
  if (ms <= Date.now() + DAY_MS || ms === Number.MAX_SAFE_INTEGER) return ms;
  throw invalidOption(definition, TIME_FORMS, value, 'it is in the future; to skip the backlog, write now or -1');
}

/** One broker, or those of a cluster. */
export const brokerOrCluster = {
  brokerAddr: text('-b, --brokerAddr <address>', 'one broker, host:port'),
  clusterName: text('-c, --clusterName <name>', 'the brokers of a cluster'),
} satisfies Flags;

/** @throws ClientError BAD_OPTION if both are given, because one of them would be ignored */
export function refuseBrokerWithCluster(broker: string | undefined, cluster: string | undefined): void {
  if (broker === undefined || cluster === undefined) return;
  throw new ClientError('BAD_OPTION', 'expected either -b or -c, found both', {
    hint: 'keep -b for the brokers that it names, or -c for the whole cluster',
  });
}

/** @throws ClientError BAD_OPTION unless exactly one of the two is given */
export function brokerSelectorOf({
  brokerAddr,
  clusterName,
}: {
  brokerAddr: string | undefined;
  clusterName: string | undefined;
}): {
  address: string | undefined;
  cluster: string | undefined;
} {
  if (brokerAddr === undefined && clusterName === undefined) {
    throw new ClientError('BAD_OPTION', 'either -b, --brokerAddr or -c, --clusterName is needed');
  }
  refuseBrokerWithCluster(brokerAddr, clusterName);
  return { address: brokerAddr, cluster: clusterName };
}
