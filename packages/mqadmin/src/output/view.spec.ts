import { alignedLines } from './view';

const header = ['#Broker Name', '#QID', '#Offset'];
const rows = [
  ['broker-a', 0, 1234],
  ['broker-b', 10, undefined],
];

describe('a table', () => {
  const table = ['#Broker Name  #QID  #Offset', 'broker-a         0     1234', 'broker-b        10        -'];

  it.each([Infinity, 80, 14])('has a line for each row at %d columns', (width) => {
    expect(alignedLines(header, rows, width)).toEqual(table);
  });

  it('has a line for each cell where a row would take more than two', () => {
    expect(alignedLines(header, rows, 13)).toEqual([
      '#Broker Name  broker-a',
      '#QID          0',
      '#Offset       1234',
      '',
      '#Broker Name  broker-b',
      '#QID          10',
      '#Offset       -',
      '',
    ]);
  });

  it('can have more rows than a call can have arguments', () => {
    const many = Array.from({ length: 140_000 }, (_, index) => [index]);
    expect(alignedLines(['#QID'], many, 80).slice(-2)).toEqual(['139998', '139999']);
  });

  it('without rows is its header', () => {
    expect(alignedLines(header, [], 13)).toEqual(['#Broker Name  #QID  #Offset']);
  });
});
