import type { ChangeDescription } from './define-request';

/** Servers reject a longer update. */
const MAX_TEXT = 65_536;
const SETTING = /^[ \t\f]*([\w.%|\\-]+)[=: \t\f]*(.*)/gm;
const SECRET_KEY = /password|secret|credential|token|accessKey|initAuth|header|\\/i;
const PLAIN_VALUE = /^(true|false|-?\d+)$/i;

/** Describes an update in properties format. Of its values, only switches and numbers are shown: text can be secret. */
export function configChange(_header: unknown, properties: string): ChangeDescription {
  const lines = properties
    .slice(0, MAX_TEXT)
    .replace(/\\(?:\\|(\r\n?|\n)[ \t\f]*)/g, (all, lineEnd) => (lineEnd ? '' : all));
  const settings = Array.from(lines.matchAll(SETTING), ([, key = '', value = '']) =>
    PLAIN_VALUE.test(value.trim()) && !SECRET_KEY.test(key) ? `${key}=${value.trim()}` : key,
  );
  return { resource: 'Config', details: { settings } };
}
