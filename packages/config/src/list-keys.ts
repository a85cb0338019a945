import type { KeySpec } from './key-spec';

/** Restricts a text key to delays such as `1s 5m 2h 1d`. */
export function asDelayLevels(spec: KeySpec<string>): KeySpec<string> {
  const expected = 'delays such as 1s 5m 2h 1d, separated by spaces';
  const isValid = (text: string): boolean => text.split(/\s+/).every((level) => /^\d+[smhd]$/.test(level));
  return { ...spec, read: (text) => (isValid(text) ? spec.read(text) : { ok: false, expected }) };
}

/** Warns of an entry that is no hour of the day. It is no error, because published files have such entries. */
export function asHours(spec: KeySpec<string>): KeySpec<string> {
  return {
    ...spec,
    read(value) {
      const bad = value.split(';').find((entry) => !/^\s*(?:(0*(1?\d|2[0-3]))\s*)?$/.test(entry));
      if (bad === undefined) return spec.read(value);
      return { ok: true, value, warning: `"${bad}" matches no hour; expected hours such as 04 or 04;16` };
    },
  };
}
