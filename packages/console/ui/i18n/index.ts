import type { Finding } from '@batonmq/admin';
import { language } from '../preferences';
import { chinese } from './chinese';
import { chineseFindings } from './chinese-findings';

/** An English text of the UI. One without a Chinese translation does not compile. */
export type Text = keyof typeof chinese;

type Values = Readonly<Record<string, string | number>>;

const fill = (template: string, values: Values): string =>
  template.replace(/\{(\w+)\}/g, (_, key: string) => String(values[key]));

/** Translates a text and fills in its `{placeholders}`. */
export const t = (text: Text, values: Values = {}): string =>
  fill(language.value === 'en' ? text : chinese[text], values);

/** Translates a finding of `doctor`. The errors that it quotes stay in English. */
export function textsOf({ kind, values, what, why, remedy }: Finding): string[] {
  return language.value === 'en' ? [what, why, remedy] : chineseFindings[kind].map((text) => fill(text, values));
}
