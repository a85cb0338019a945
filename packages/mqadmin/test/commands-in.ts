/** From `mqadmin` to the value of `-n`, which ends each command that is printed. */
const COMMAND = /mqadmin (\w+(?: (?:'[^']*'|[\w%.:-]+))*? -n (?:'[^']*'|[\d.]+:\d+))/g;

/** The arguments that a shell would make of each complete command in a text. */
export const commandsIn = (text: string): string[][] =>
  Array.from(text.matchAll(COMMAND), ([, line]) =>
    line!.match(/'[^']*'|\S+/g)!.map((word) => word.replaceAll("'", '')),
  );
