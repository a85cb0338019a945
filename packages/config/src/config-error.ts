import { BatonError } from '@batonmq/host';

/**
 * - CONFIG_NOT_FOUND: the file does not exist.
 * - CONFIG_UNREADABLE: the input cannot be read or parsed.
 * - CONFIG_BAD_VALUE: a value has the wrong type or is out of range.
 * - CONFIG_INVALID: keys are missing or conflict with each other.
 * - CONFIG_FORBIDDEN: the key cannot be changed at runtime.
 * - CONFIG_UNWRITABLE: the key needs a restart, and the file cannot be written.
 */
export type ConfigErrorCode =
  | 'CONFIG_NOT_FOUND'
  | 'CONFIG_UNREADABLE'
  | 'CONFIG_BAD_VALUE'
  | 'CONFIG_INVALID'
  | 'CONFIG_FORBIDDEN'
  | 'CONFIG_UNWRITABLE';

/** Structured context of a {@link ConfigError}. */
export interface ConfigErrorDetails {
  readonly hint?: string;
  readonly cause?: unknown;
  readonly key?: string;
  readonly expected?: string;
  readonly found?: string;
}

/** An invalid configuration. Branch on `code`; `key`, `expected` and `found` are set where known. */
export class ConfigError extends BatonError<ConfigErrorCode> {
  readonly key: string | undefined;
  readonly expected: string | undefined;
  readonly found: string | undefined;

  constructor(code: ConfigErrorCode, message: string, details: ConfigErrorDetails = {}) {
    super(code, message, details);
    this.key = details.key;
    this.expected = details.expected;
    this.found = details.found;
  }
}
