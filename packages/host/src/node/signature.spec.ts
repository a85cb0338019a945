import { createHmac } from 'node:crypto';
import { signature } from './signature';

const filled = (length: number): Buffer => Buffer.from(Array.from({ length }, (_, at) => at * 7 + length));

describe('signature', () => {
  it.each([0, 1, 63, 64, 65, 200])('is HMAC-SHA1 for a key of %i bytes, around every size limit', (keyBytes) => {
    const key = filled(keyBytes);
    const bodies = [undefined, ...[0, 1, 1024, 16_314, 16_319, 16_320, 16_321, 20_000].map(filled)];
    for (const text of ['', 'a', '订单', '\ud800', '😀', '订'.repeat(5440), '订'.repeat(5441)]) {
      for (const body of bodies) {
        const mac = createHmac('sha1', key).update(text);
        expect(signature(key, text, body)).toBe(mac.update(body ?? '').digest('base64'));
      }
    }
  });
});
