import { nodeChecksums } from '@batonmq/host/internals';
import { World } from '@batonmq/simulator';
import { withCode } from '../../test/stubs/calls';
import { brokerMachine } from '../../test/stubs/broker-machine';
import { EpochFile } from './epoch-file';
import { decodeEpochs, encodeEpochs } from './epoch-file-format';

const PATH = '/store/epochFileCheckpoint';

function machine() {
  const made = new World({ seed: 5 }).machine('m');
  return made;
}

function open(host: ReturnType<ReturnType<typeof machine>['boot']>): EpochFile {
  host.files.makeDirs('/store');
  const file = new EpochFile(host, PATH);
  file.load();
  return file;
}

const shown = (file: EpochFile): string => file.entries.map((entry) => `${entry.epoch}-${entry.startOffset}`).join(' ');

describe('the format', () => {
  it('is the worked example', () => {
    const entries = [
      { epoch: 1, startOffset: 0 },
      { epoch: 3, startOffset: 4096000 },
    ];
    expect(encodeEpochs(entries, nodeChecksums)).toBe('2\n1525671051\n1-0\n3-4096000\n');
    expect(decodeEpochs('2\n773307083\n7-7000\n8-8000\n', nodeChecksums)).toHaveLength(2);
  });

  it.each([
    ['nothing', ''],
    ['a wrong count', '3\n1525671051\n1-0\n3-4096000\n'],
    ['a wrong CRC', '2\n1525671050\n1-0\n3-4096000\n'],
    ['a first line that is no number', 'x\n1525671051\n1-0\n3-4096000\n'],
    ['a second line that is no number', '2\n\n1-0\n3-4096000\n'],
    ['an invalid entry', '2\n0\n1-0\n3-x\n'],
    ['a repeated epoch', '2\n0\n1-0\n1-10\n'],
    ['offsets that descend', '2\n0\n1-10\n2-0\n'],
    ['entries that descend', '2\n0\n3-0\n1-10\n'],
  ])('%s is rejected as incomplete', (_what, text) => {
    expect(decodeEpochs(text, nodeChecksums)).toBeUndefined();
  });

  it('CRC 0 is not checked; CRLF files are read', () => {
    expect(decodeEpochs('1\n0\n1-0\n', nodeChecksums)).toEqual([{ epoch: 1, startOffset: 0 }]);
    const lines = '1-0\r\n3-4096000\r\n';
    const crc = nodeChecksums.crc32(Buffer.from(lines)) & 0x7fffffff;
    expect(decodeEpochs(`2\r\n${crc}\r\n${lines}`, nodeChecksums)).toHaveLength(2);
  });
});

describe('EpochFile', () => {
  it('restores either copy from the other, and never throws', () => {
    const host = machine().boot();
    const file = open(host);
    file.append(1, 0);
    file.append(2, 100);
    for (const damage of ['', 'x', '2\n1\n1-0\n2-100\n']) {
      for (const path of [PATH, `${PATH}.bak`]) {
        host.files.replace(path, damage);
        expect(shown(open(host))).toBe('1-0 2-100');
      }
    }
    for (const path of [PATH, `${PATH}.bak`]) host.files.replace(path, '');
    expect(shown(open(host))).toBe('');
  });

  it('takes the copy over an older version of the file, unless a Java broker wrote it', () => {
    for (const isCopyOurs of [false, true]) {
      const host = machine().boot();
      const file = open(host);
      file.append(1, 0);
      const older = Buffer.from(host.files.readAll(PATH) as Buffer);
      file.append(2, 100);
      host.files.replace(PATH, older);
      file.load(isCopyOurs);
      expect(shown(file)).toBe(isCopyOurs ? '1-0 2-100' : '1-0');
    }
  });

  it('is durable when append returns, also against power loss', () => {
    for (let seed = 1; seed <= 20; seed++) {
      const m = new World({ seed }).machine('m');
      const host = m.boot();
      host.files.makeDirs('/store');
      host.files.syncDir('/');
      const file = new EpochFile(host, PATH);
      file.append(1, 0);
      file.append(2, 100);
      m.crash();
      expect(shown(open(m.boot()))).toBe('1-0 2-100');
    }
  });

  it('empty-epochs: a new epoch replaces empty entries at the same offset', () => {
    const file = open(machine().boot());
    file.append(3, 50);
    file.append(4, 100);
    file.append(5, 100);
    expect(shown(file)).toBe('3-50 5-100');
    file.append(9, 20);
    expect(shown(file)).toBe('9-20');
    expect(() => file.append(9, 30)).toThrow(expect.objectContaining({ code: 'HA_EPOCH_ORDER' }));
    file.append(9, 20);
    expect(shown(file)).toBe('9-20');
  });

  it('epoch-entry-dropped: keeps an entry that starts at the truncation point', () => {
    const file = open(machine().boot());
    file.append(1, 0);
    file.append(2, 100);
    file.append(3, 200);
    file.truncateSuffix(100);
    expect(shown(file)).toBe('1-0 2-100');
    file.dropAbove(1);
    expect(shown(file)).toBe('1-0');
  });

  it('prefix truncation drops fully deleted epochs and keeps the last', () => {
    const file = open(machine().boot());
    file.append(1, 0);
    file.append(2, 100);
    file.append(3, 200);
    file.truncatePrefix(99);
    expect(shown(file)).toBe('1-0 2-100 3-200');
    file.truncatePrefix(100);
    expect(shown(file)).toBe('2-100 3-200');
    file.truncatePrefix(10_000);
    expect(shown(file)).toBe('3-200');
  });
});

describe('an EpochFile with three epochs', () => {
  function threeEpochs(seed?: number) {
    const broker = brokerMachine(seed);
    const file = open(broker.host);
    file.append(1, 0);
    file.append(2, 100);
    file.append(4, 200);
    return { ...broker, file };
  }

  it.each([1, 2, 3, 4, 5, 6])(
    'does not get a dropped epoch back from its copy after a power loss (seed %i)',
    (seed) => {
      const { host, machine: broker, file } = threeEpochs(seed);
      host.files.open(`${PATH}.bak`, 'create').datasyncSync();

      file.dropAbove(2);
      broker.crash();
      const restarted = new EpochFile(broker.boot(), PATH);
      restarted.load(true);

      expect(shown(restarted)).toBe('1-0 2-100');
    },
  );

  it('keeps a valid copy when it shrinks', () => {
    const { host, file } = threeEpochs();

    file.truncateSuffix(199);
    host.files.remove(PATH);

    expect(shown(open(host))).toBe('1-0 2-100');
  });

  it.each([PATH, `${PATH}.bak`])('ignores an older version of %s', (path) => {
    const { host, file } = threeEpochs();
    host.files.replace(path, encodeEpochs(file.entries.slice(0, -1), nodeChecksums));

    file.load(true);

    expect(file.lastEpoch()).toBe(4);
  });

  it('does not replace an empty epoch by an earlier one', () => {
    const { file } = threeEpochs();

    expect(() => file.append(3, 200)).toThrow(withCode('HA_EPOCH_ORDER'));
  });

  it('does not list an epoch that it could not store', () => {
    const { machine: broker, file } = threeEpochs();
    broker.disk.failWrites('FILE_IO');

    expect(() => file.append(5, 300)).toThrow(withCode('FILE_IO'));
    expect(file.lastEpoch()).toBe(4);
  });

  it('closes its copy after a write', () => {
    const { host, file } = threeEpochs();
    const copy = host.files.open(`${PATH}.bak`, 'create');
    const close = jest.spyOn(copy, 'close');
    const openFile = host.files.open.bind(host.files);
    jest
      .spyOn(host.files, 'open')
      .mockImplementation((path, mode) => (path.endsWith('.bak') ? copy : openFile(path, mode)));

    file.append(5, 300);

    expect(close).toHaveBeenCalled();
  });

  it('keeps the requested number of epochs whose files are deleted', () => {
    const { file } = threeEpochs();

    file.truncatePrefix(10_000, 2);

    expect(shown(file)).toBe('2-100 4-200');
  });
});
