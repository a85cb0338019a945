/** Earlier versions of nghttp2 abort the process on certain malformed frames (CVE-2026-27135). */
const FIXED_VERSION = '1.68.1';

/**
 * The assertion fails in native code, before any frame reaches JavaScript, so only an upgrade removes the risk.
 * @param version of nghttp2, as in `process.versions`
 * @returns a warning if any client can crash this process
 */
export function http2LibraryWarning(version: string | undefined): string | undefined {
  if (version === undefined || version.localeCompare(FIXED_VERSION, 'en', { numeric: true }) >= 0) return undefined;
  return (
    `this Node.js has nghttp2 ${version}, so malformed HTTP/2 input can crash the process (CVE-2026-27135): ` +
    `on an untrusted network, use a Node.js release with nghttp2 ${FIXED_VERSION} or later`
  );
}
