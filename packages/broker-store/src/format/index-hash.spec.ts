import { javaHash } from '@batonmq/message';
import { indexHash } from './index-hash';

it('maps the minimum hash to index hash 0', () => {
  expect(indexHash(javaHash('polygenelubricants'))).toBe(0);
  expect(indexHash(-674269013)).toBe(674269013);
});
