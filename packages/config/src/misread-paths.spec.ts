import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { nodeHost, silentLog } from '@batonmq/host';
import { brokerDataPaths } from './data-paths';
import { loadConfigLines } from './load-config-file';
import { anyMachine } from './machine-defaults';
import { rejectMisreadPaths } from './misread-paths';
import { brokerConfig } from './schemas';

const disk = nodeHost(silentLog).files;
const home = '/home';
/** Stands for the root directory, because the name of the temporary directory need not be ASCII. */
let root: string;
beforeEach(() => {
  root = mkdtempSync(`${tmpdir()}/misread-`).replaceAll('\\', '/');
  mkdirSync(root + home);
});
afterEach(() => rmSync(root, { recursive: true }));

const onDisk = (path: string) => `${root}/${path}`;
const files = {
  readAll: (path: string) => disk.readAll(onDisk(path)),
  stat: (path: string) => disk.stat(onDisk(path)),
  list: (path: string) => disk.list(onDisk(path)),
};

const makeStore = (name: string) => mkdirSync(onDisk(`${home}/${name}/commitlog`), { recursive: true });

function start(text: string): void {
  writeFileSync(onDisk(`${home}/broker.conf`), text);
  const loaded = loadConfigLines(files, `${home}/broker.conf`, [brokerConfig]);
  rejectMisreadPaths(files, brokerDataPaths({ ...anyMachine, homeDir: home }), loaded.map, loaded);
}

describe.each([
  ['UTF-8', Buffer.from('消息').toString('latin1')],
  ['UTF-8, in a JVM without a locale', '??????'],
])('a store that was created while the file was %s', (_encoding, garbled) => {
  beforeEach(() => makeStore(`${garbled}/store`));

  it('is not replaced by a new one, and starts with the line that the refusal prints', () => {
    let message = '';
    try {
      start(`storePathRootDir=${home}/消息/store`);
    } catch (error) {
      message = String(error);
    }
    expect(message).toContain(`${home}/消息/store`);
    expect(message).toContain(JSON.stringify(`${home}/${garbled}/store`));

    const [line = ''] = /storePathRootDir=\S+\/store/.exec(message) ?? [];
    start(line);
    expect(loadConfigLines(files, `${home}/broker.conf`, []).map.get('storePathRootDir')).toBe(
      `${home}/${garbled}/store`,
    );
  });

  it('is not replaced by an empty directory that the operator has prepared', () => {
    mkdirSync(onDisk(`${home}/消息/store`), { recursive: true });
    expect(() => start(`storePathRootDir=${home}/消息/store`)).toThrow('has no data');
  });

  it('does not stop a broker that has its own store, or another name', () => {
    expect(() => start(`storePathRootDir=${home}/消息二/store`)).not.toThrow();
    makeStore('消息/store');
    expect(() => start(`storePathRootDir=${home}/消息/store`)).not.toThrow();
  });
});

it('checks each directory of the commit log', () => {
  makeStore('caf\xc3\xa9');
  expect(() => start(`storePathCommitLog=${home}/a,${home}/café`)).toThrow(
    `storePathCommitLog=${home}/a,${home}/caf\\u00c3`,
  );
});

it.each([
  ['"/data/store"', 'quotes'],
  ["'/data/store'", 'quotes'],
  ['/data/store\u200b', 'an invisible character'],
  ['\u202a/data/store', 'an invisible character'],
  ['/data/store # the store', 'a comment'],
  ['~/store', 'a leading ~'],
  ['/data/${user.name}/store', 'a variable'],
  ['$HOME/store', 'a variable'],
  ['D:\\rocketmq\\store', 'a control character'],
  ['D:\\data\\store', 'no separator after its drive'],
  ['/data/storefileReservedTime=48', 'the key fileReservedTime'],
])('creates no store at %s', (path, what) => {
  expect(() => start(`storePathRootDir=${path}`)).toThrow(`storePathRootDir has ${what}`);
});

it('starts a store that exists at such a path, and creates one at an unusual but plain path', () => {
  makeStore('${user.name}');
  expect(() => start(`storePathRootDir=${home}/\${user.name}`)).not.toThrow();
  expect(() => start(`storePathRootDir=${home}/o'brien/a~b/c$/my store`)).not.toThrow();
});

it('finds the store whose name ends in a no-break space for RocketMQ', () => {
  makeStore('\xe4\xbd\xa0');
  expect(() => start(`storePathRootDir=${home}/你`)).toThrow('/\\u00e4\\u00bd\\u00a0/');
  expect(() => start(`storePathRootDir=${home}/\\u00e4\\u00bd\\u00a0/`)).not.toThrow();
});

it('creates no default store for a path that another value has swallowed, but starts one that exists', () => {
  const text = `deleteWhen=04storePathRootDir=${home}/real`;
  expect(() => start(text)).toThrow(`"${home}/store", which has no data, would be used instead of "${home}/real"`);
  makeStore('store');
  expect(() => start(text)).not.toThrow();
});
