import { main } from '../src';

/** Runs mqadmin in this process. */
export async function mqadmin(...argv: string[]): Promise<{ code: number; out: string; error: string }> {
  const result = { out: '', error: '' };
  const code = await main(argv, {
    out: (text) => {
      result.out += text;
    },
    error: (text) => {
      result.error += text;
    },
  });
  return { code, ...result };
}
