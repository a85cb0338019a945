import { evaluate, parse, type DocumentNode, type MemberNode } from '@humanwhocodes/momoa';
import { textOf } from '@batonmq/host';
import { ConfigError } from './config-error';
import { fullWidthHint } from './full-width';
import type { ConfigEntry, ConfigLines } from './properties';
import { LINE_END } from './read-text';

/**
 * Parses the JSON object of RocketMQ's proxy. Like fastjson, it accepts comments, single quotes and trailing commas.
 * @param known members are matched to these keys, ignoring case, spaces, `_` and `-`
 * @throws ConfigError CONFIG_UNREADABLE
 */
export function parseJsonLines(text: string, path: string, known: Iterable<string>): ConfigLines {
  const { body } = documentOf(text, path);
  if (body.type !== 'Object') {
    throw new ConfigError('CONFIG_UNREADABLE', `configuration file ${path} is not a JSON object`, {
      hint: '{"namesrvAddr": "host:port"}',
    });
  }

  const spellings = new Map([...known].map((key) => [normalized(key), key]));
  const entryOf = ({ name, value: node, loc }: MemberNode): ConfigEntry => {
    const key = name.type === 'String' ? name.value : name.name;
    const value = evaluate(node);
    return {
      key: spellings.get(normalized(key)) ?? key,
      value: typeof value === 'object' ? JSON.stringify(value) : String(value),
      written: text.slice(node.loc.start.offset, node.loc.end.offset),
      line: loc.start.line,
      lastLine: loc.end.line,
    };
  };
  return { entries: body.members.filter(({ value }) => value.type !== 'Null').map(entryOf), comments: [] };
}

function documentOf(text: string, path: string): DocumentNode {
  try {
    return parse(text, { mode: 'json5' });
  } catch (cause) {
    const { line = 0 } = cause as { line?: number };
    throw new ConfigError('CONFIG_UNREADABLE', `configuration file ${path} is not JSON: ${textOf(cause)}`, {
      cause,
      hint: fullWidthHint(text.split(LINE_END)[line - 1] ?? ''),
    });
  }
}

const normalized = (key: string): string => key.toLowerCase().replace(/[\s_-]/g, '');
