import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { silentLog, type Fields, type Logger } from '@batonmq/host';
import { prettyPrint } from './pretty-print';
import { logTo, pinoLog } from './pino-log';
import { LogRateLimiter } from './log-rate-limiter';

describe('the log rate limiter', () => {
  const said: string[] = [];
  const note = (fields: Fields, text: string): void => void said.push(`${text} ${JSON.stringify(fields)}`);
  const log: Logger = { ...silentLog, info: note, warn: note, child: () => log };
  let end: () => void = () => {};
  const wrap = new LogRateLimiter((_, task) => {
    end = task;
  }).wrap(log);
  beforeEach(() => {
    said.length = 0;
  });

  it('suppresses repeated messages across loggers', () => {
    for (let peer = 0; peer < 1000; peer++) wrap.child({ peer }).warn({ peer }, 'a request failed');
    expect(said).toHaveLength(5);
    wrap.info({}, 'something else');
    expect(said).toHaveLength(6);
  });

  it('never suppresses audit records', () => {
    for (let user = 0; user < 1000; user++) wrap.child({}).info({ audit: 'granted', user }, 'request granted');
    expect(said).toHaveLength(1000);
  });

  it('logs a summary and resets after each period', () => {
    wrap.warn({}, 'no disk');
    for (let more = 0; more < 9; more++) wrap.warn({}, 'no disk');
    end();
    expect(said.slice(5)).toEqual(['no disk {"more":5,"seconds":10}']);
    wrap.warn({}, 'no disk');
    expect(said).toHaveLength(7);
    end();
    expect(said).toHaveLength(7);
  });
});

it('pretty-prints time, level, message and fields', () => {
  const head = {
    level: 40,
    time: new Date(2026, 0, 2, 3, 4, 5).toISOString(),
    pid: 1,
    hostname: 'h',
    name: 'mqbroker',
  };
  const json = JSON.stringify({ ...head, peer: '10.0.0.1:4711', why: 'no "room"', sets: [1], msg: 'a request failed' });
  expect(prettyPrint(json)).toBe(
    String.raw`03:04:05 WARN  a request failed  peer=10.0.0.1:4711 why="no \"room\"" sets=[1]` + '\n',
  );
});

it.each([
  ['people in a terminal', true, /^\d\d:\d\d:\d\d info {2}it runs {2}port=1\n$/],
  ['machines elsewhere', false, /^\{"level":30,"time":"[^"]+",.*"name":"mqbroker","port":1,"msg":"it runs"\}\n$/],
])('writes for %s', (_who, isTerminal, expected) => {
  const directory = mkdtempSync(`${tmpdir()}/log-spec-`);
  const file = openSync(`${directory}/log`, 'w');
  try {
    pinoLog('mqbroker', isTerminal, file).info({ port: 1 }, 'it runs');
    expect(readFileSync(`${directory}/log`, 'utf8')).toMatch(expected);
  } finally {
    closeSync(file);
    rmSync(directory, { recursive: true });
  }
});

it.each(['error', 'silent'])('writes audit records at the level %s', (level) => {
  const env = jest.replaceProperty(process, 'env', { BATONMQ_LOG_LEVEL: level });
  const lines: string[] = [];
  const log = logTo('mqbroker', { write: (line) => void lines.push(line) }).child({ instance: 1 });
  env.restore();
  log.warn({}, 'ordinary');
  log.info({ audit: 'changed' }, 'administrative change');
  log.warn({ audit: 'rejected' }, 'request denied');
  expect(lines).toEqual([expect.stringContaining('"changed"'), expect.stringContaining('"rejected"')]);
});
