import { FrameBoundaries } from './frame-boundaries';

it.each([1, 2, 7, 25, 100_000])('stops at the end of each frame, in reads of %i B', (readBytes) => {
  const frames = [0, 1, 300, 70_000, 0].map((length) => {
    const frame = Buffer.alloc(9 + length, 0xff);
    frame.writeUIntBE(length, 0, 3);
    return frame;
  });
  const input = Buffer.concat([Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'), ...frames]);
  const boundaries = new FrameBoundaries();
  const stops: number[] = [];
  for (let at = 0; at < input.length; stops.push(at)) {
    at += boundaries.advance(input.subarray(at, at - (at % readBytes) + readBytes));
  }
  const ends = [24, 33, 43, 352, 70_361, 70_370];
  expect(stops.filter((at) => ends.includes(at) || at % readBytes > 0)).toEqual(ends);
});
