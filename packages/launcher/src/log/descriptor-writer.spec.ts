import { writeSync } from 'node:fs';
import { DescriptorWriter } from './descriptor-writer';

jest.mock('node:fs', () => ({ ...jest.requireActual<object>('node:fs'), writeSync: jest.fn() }));

/** A pipe that takes one byte per write, while it has room. */
function pipeWith(room: number) {
  const pipe = { room, text: '' };
  (writeSync as jest.Mock).mockImplementation((_: number, bytes: Buffer) => {
    if (pipe.text.length >= pipe.room) throw Object.assign(new Error('full'), { code: 'EAGAIN' });
    pipe.text += bytes.toString('latin1', 0, 1);
    return 1;
  });
  return pipe;
}

it('keeps whole lines in order while a pipe is full, drops audit records last, and counts the drops', async () => {
  const pipe = pipeWith(1);
  const writer = new DescriptorWriter(99, 6);
  for (const line of ['a;', 'b;', 'C;', 'd;', 'e;', 'F;']) writer.write(line, /[A-Z]/.test(line));
  pipe.room = Infinity;
  const dropped = await new Promise((resolve) => {
    writer.onDropped = resolve;
  });
  expect([pipe.text, dropped, writer.droppedCount]).toEqual(['a;b;C;F;', 2, 2]);
});

it('an exiting process gives up on a pipe that stays full, and writes the rest if it can', () => {
  const pipe = pipeWith(0);
  const writer = new DescriptorWriter(99);
  writer.write('last;', false);
  writer.finish();
  pipe.room = Infinity;
  writer.finish();
  expect(pipe.text).toBe('last;');
});
