import { http2LibraryWarning } from './http2-library';

it.each(['1.9.0', '1.61.0', '1.68.0'])('warns about nghttp2 %s', (version) => {
  expect(http2LibraryWarning(version)).toContain('CVE-2026-27135');
});

it.each(['1.68.1', '1.71.0', '1.100.0', '2.0.0', undefined])('accepts nghttp2 %s', (version) => {
  expect(http2LibraryWarning(version)).toBeUndefined();
});
