import { nodeChecksums } from '@batonmq/host/internals';
import { MemoryDisk } from '@batonmq/simulator';
import { DurableMark } from './durable-mark';

const PATH = '/DURABLE';

function fixture() {
  const files = new MemoryDisk().boot();
  return { files, mark: new DurableMark(files, nodeChecksums, PATH) };
}

it('writes through one open file, and closes it once', () => {
  const { files, mark } = fixture();
  const file = { ...files.open(PATH, 'create'), close: jest.fn() };
  const open = jest.spyOn(files, 'open').mockReturnValue(file);

  mark.write(1);
  mark.write(2);
  mark.close();
  mark.close();

  expect(open).toHaveBeenCalledTimes(1);
  expect(file.close).toHaveBeenCalledTimes(1);
  expect(mark.read()).toBe(2);
});

it('discards a mark on a damaged sector', () => {
  const { files, mark } = fixture();
  const removeTree = jest.spyOn(files, 'removeTree');
  files.readAll = () => {
    throw new Error('EIO');
  };

  expect(mark.read()).toBe(0);
  expect(removeTree).toHaveBeenCalledWith(PATH);
});

it('does not ignore a mark that it has no permission to read', () => {
  const { files, mark } = fixture();
  files.readAll = () => {
    throw new Error('EACCES');
  };

  expect(() => mark.read()).toThrow('EACCES');
});
