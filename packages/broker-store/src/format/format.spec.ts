import { deliveryTime, parseDelayLevels } from './delay-levels';
import { writeUnit } from './queue-unit';

describe('queue unit of store-format.md 18.2', () => {
  const unit = Buffer.alloc(20);
  it('is written byte for byte', () => {
    writeUnit(unit, 0, 0x40001000, 170, 2598919);
    expect(unit.toString('hex')).toBe('0000000040001000000000aa000000000027a807');
  });
  it('sign-extends tag hashes', () => {
    writeUnit(unit, 0, 0, 1, -2147483648);
    expect(unit.toString('hex', 12)).toBe('ffffffff80000000');
  });
});

describe('delay levels', () => {
  it('are parsed, capped, and computed', () => {
    const levels = parseDelayLevels('1s 5s 10s 2h');
    expect(levels).toEqual([1000, 5000, 10000, 7_200_000]);
    expect(deliveryTime(levels, 3, 1_700_000_000_123)).toBe(1_700_000_010_123);
    expect(deliveryTime(levels, 99, 0)).toBe(7_200_000);
    expect(parseDelayLevels('  1s   10m 1d ')).toEqual([1000, 600_000, 86_400_000]);
    for (const text of ['1s 5', 's', '', '1.5s', '-1s']) {
      expect(() => parseDelayLevels(text)).toThrow(/messageDelayLevel/);
    }
    expect(() => parseDelayLevels('1s 5x')).toThrow(/5x/);
  });
});
