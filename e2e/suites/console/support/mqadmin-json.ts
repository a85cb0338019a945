import { main } from '@batonmq/mqadmin';

/** Runs `mqadmin <command> --json` and parses its output. */
export type MqadminJson = <T>(command: string) => Promise<T>;

export const mqadminJson =
  (...flags: string[]): MqadminJson =>
  async (command) => {
    let out = '';
    let error = '';
    const streams = {
      out: (text: string) => {
        out += text;
      },
      error: (text: string) => {
        error += text;
      },
    };
    await main([...command.split(' '), '--json', ...flags], streams);
    if (out === '') throw new Error(`mqadmin ${command}: ${error}`);
    return JSON.parse(out);
  };

/** A number as the console shows it. */
export const shown = (value: number): string => value.toLocaleString('en');
