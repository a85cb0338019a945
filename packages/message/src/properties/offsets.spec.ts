import * as fc from 'fast-check';
import { decodeProperties } from './codec';
import { PropertyOffsets } from './offsets';

describe('the properties that dispatch needs', () => {
  it('are found in bytes by the same rules', async () => {
    const places = new PropertyOffsets();
    const pair = fc.tuple(
      fc.constantFrom('TAGS', 'KEYS', 'UNIQ_KEY', 'DELAY', 'X', ''),
      fc.constantFrom('', 'v', '3', 'abc'),
    );
    await fc.assert(
      fc.property(fc.array(pair), fc.boolean(), (pairs, last) => {
        let text = pairs.map(([key, value]) => `${key}\u0001${value}\u0002`).join('');
        if (!last) text = text.slice(0, -1);
        const bytes = Buffer.from(`##${text}`);
        places.scan(bytes, 2, bytes.length);
        const wanted = decodeProperties(text);
        const got = (start: number, end: number): string | undefined =>
          start === 0 ? undefined : bytes.toString('utf8', start, end);
        expect(got(places.tagsStart, places.tagsEnd)).toBe(wanted.get('TAGS'));
        expect(got(places.keysStart, places.keysEnd)).toBe(wanted.get('KEYS'));
        expect(got(places.uniqueKeyStart, places.uniqueKeyEnd)).toBe(wanted.get('UNIQ_KEY'));
        expect(got(places.delayStart, places.delayEnd)).toBe(wanted.get('DELAY'));
      }),
    );
  });
});
