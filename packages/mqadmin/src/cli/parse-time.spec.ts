import { parseTime } from './parse-time';

const local = (...fields: [number, number, number, number?, number?, number?, number?]): number =>
  new Date(
    fields[0],
    fields[1] - 1,
    fields[2],
    fields[3] ?? 0,
    fields[4] ?? 0,
    fields[5] ?? 0,
    fields[6] ?? 0,
  ).getTime();
const EIGHT = Date.UTC(2026, 0, 31, 8);

it.each([
  ['now', 42],
  ['0', 0],
  [' 1769846400000 ', EIGHT],
  ['9223372036854775807', Number.MAX_SAFE_INTEGER],
  ['2026-01-31', local(2026, 1, 31)],
  ['2024-02-29 08:00', local(2024, 2, 29, 8)],
  ['2026-01-31#08:00:00:050', local(2026, 1, 31, 8, 0, 0, 50)],
  ['2026-01-31#08:00:00:5', local(2026, 1, 31, 8, 0, 0, 5)],
  ['2026-01-31T08:00:00.5', local(2026, 1, 31, 8, 0, 0, 500)],
  ['2026-01-31T08:00:00Z', EIGHT],
  ['2026-01-31t08:00z', EIGHT],
  ['2026-01-31T08:00:00,123456789Z', EIGHT + 123],
  ['2026-01-31T16:00:00+08:00', EIGHT],
  ['2026-01-31 02:30:00 -0530', EIGHT],
  ['2026-01-31T09:00+01', EIGHT],
  ['20260131T080000Z', EIGHT],
  ['1970-01-01T00:00:00+08:00', 0],
])('reads %s', (text, ms) => expect(parseTime(text, 42)).toEqual({ ms }));

it.each([
  ['2026-31-12', 'no such date'],
  ['2026-02-29', 'no such date'],
  ['2026-04-31T08:00:00Z', 'no such date'],
  ['2026-00-10', 'no such date'],
  ['2026-01-31#25:00:00:000', 'no such date'],
  ['2026-01-31 08:60', 'no such date'],
  ['2026-01-31 08:00:61', 'no such date'],
  ['1769846400', 'write 1769846400000'],
  ['20260131', 'separators'],
  ['202601310800', 'separators'],
  ['20260131080000', 'separators'],
  ['2026', '13 digits'],
  ['1769846400000000', '13 digits'],
  ['1769846400000000000', '13 digits'],
  ['-1', 'negative'],
  ['-3600000', 'negative'],
  ['2026-01-31T08:00:00+25:00', 'none of these forms'],
  ['01/02/2026', 'none of these forms'],
  ['', 'none of these forms'],
])('refuses "%s"', (text, problem) =>
  expect(parseTime(text, 42)).toEqual({ problem: expect.stringContaining(problem) }),
);

it('refuses a local time that a change of the clocks skips or repeats', () => {
  // Berlin's offsets. A test cannot change the time zone of its own process.
  const isSummer = (ms: number): boolean => ms >= Date.UTC(2026, 2, 29, 1) && ms < Date.UTC(2026, 9, 25, 1);
  const offset = jest.spyOn(Date.prototype, 'getTimezoneOffset').mockImplementation(function (this: Date) {
    return isSummer(this.getTime()) ? -120 : -60;
  });
  const times = ['2026-03-29 02:30', '2026-10-25 02:30', '2026-03-29 03:00', '2026-10-25 03:00'];
  const parsed = times.map((text) => parseTime(text, 0));
  offset.mockRestore();
  expect(parsed).toEqual([
    { problem: expect.stringContaining('skips') },
    { problem: expect.stringContaining('repeats') },
    { ms: Date.UTC(2026, 2, 29, 1) },
    { ms: Date.UTC(2026, 9, 25, 2) },
  ]);
});
