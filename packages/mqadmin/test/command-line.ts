import { main } from '../src';

const runner =
  (isTerminal: boolean) =>
  async (...argv: string[]): Promise<{ code: number; out: string; error: string }> => {
    const result = { out: '', error: '' };
    const code = await main(argv, {
      out: (text) => {
        result.out += text;
      },
      error: (text) => {
        result.error += text;
      },
      isTerminal,
    });
    return { code, ...result };
  };

/** Runs mqadmin in this process, as if its output were piped. */
export const mqadmin = runner(false);

export const mqadminOnTerminal = runner(true);
