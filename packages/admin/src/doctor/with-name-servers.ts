import type { Finding } from './finding';
import { commandLine } from './remedy-commands';

/** Makes a command work as it is printed, wherever the name servers are. One that names controllers needs none. */
export const locatedCommand = (command: readonly string[], nameServerList: string): readonly string[] =>
  command.some((word, at) => word === '-n' || (word === '-a' && command[at + 1]?.includes(':')))
    ? command
    : [...command, '-n', nameServerList];

/** A command for a POSIX shell that works as it is printed. */
export const suggestedCommand = (command: readonly string[], nameServers: readonly string[]): string =>
  commandLine(locatedCommand(command, nameServers.join(';')));

/** Applies {@link locatedCommand} to each command of a finding, also in its texts. */
export function withNameServers(finding: Finding, nameServerList: string): Finding {
  const commands = finding.commands.map((command) => locatedCommand(command, nameServerList));
  const lines = new Map(finding.commands.map((command, at) => [commandLine(command), commandLine(commands[at] ?? [])]));
  const located = (line: string): string => lines.get(line) ?? line;
  // One line may begin with another.
  const anyLine = [...lines.keys()].sort((a, b) => b.length - a.length).map((line) => RegExp.escape(line));
  const values = Object.entries(finding.values).map(
    ([name, value]) => [name, name.startsWith('$') ? located(String(value)) : value] as const,
  );
  return {
    ...finding,
    commands,
    remedy: lines.size === 0 ? finding.remedy : finding.remedy.replace(new RegExp(anyLine.join('|'), 'g'), located),
    values: Object.fromEntries(values),
    symptoms: finding.symptoms.map((symptom) => withNameServers(symptom, nameServerList)),
  };
}
