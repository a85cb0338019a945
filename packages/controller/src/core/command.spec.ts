import { RULES_VERSION, decodeCommand } from './command';

it.each([RULES_VERSION - 1, RULES_VERSION + 1])('a known kind of command is not evaluated in version %i', (v) => {
  const data = Buffer.from(JSON.stringify({ v, kind: 'electMaster' }));

  expect(() => decodeCommand(data)).toThrow(`a command of version ${v}`);
});
