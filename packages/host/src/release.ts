/** The BatonMQ release, such as `0.1.0`. All packages have the same version. */
// oxlint-disable-next-line typescript/no-require-imports -- the manifest is outside the compiler's root
export const RELEASE = (require('../package.json') as { version: string }).version;

/**
 * The highest format that this release can read. Raise it with any change to what brokers or controllers store
 * (docs/decisions/0042-format-version.md).
 */
export const FORMAT_VERSION = 4;
