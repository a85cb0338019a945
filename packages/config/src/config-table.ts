import { type KeySpec } from './key-spec';
import { type AnySchema } from './schema';

/**
 * Renders a schema as a Markdown table (key, default, type and unit, description), then its keys without effect by
 * reason.
 */
export function configTable({ keys }: AnySchema): string {
  const rows: string[] = [];
  const withoutEffect = new Map<string, string[]>();
  for (const [key, spec] of Object.entries(keys)) {
    const { accepted, remedy, reason = '' } = spec;
    if (accepted === undefined || remedy !== undefined) {
      rows.push(`| ${key} | ${shownDefault(spec)} | ${kindOf(spec)} | ${meaning(spec)} |`);
    } else {
      withoutEffect.getOrInsert(reason, []).push(key);
    }
  }
  const table = ['| key | default | kind | meaning |', '|---|---|---|---|', ...rows].join('\n');
  const lists = [...withoutEffect].map(([reason, names]) => `*No effect* (${cell(reason)}): ${names.join(', ')}`);
  return (rows.length === 0 ? lists : [table, ...lists]).join('\n\n');
}

function shownDefault(spec: KeySpec<unknown>): string {
  if (spec.defaultText !== undefined) return spec.defaultText;
  if (spec.fallback === undefined || typeof spec.fallback === 'function') return '–';
  return spec.fallback === '' ? '""' : `\`${String(spec.fallback)}\``;
}

function kindOf({ kind, unit }: KeySpec<unknown>): string {
  return cell(unit === undefined ? kind : `${kind}, ${unit}`);
}

function meaning({ doc, remedy, live }: KeySpec<unknown>): string {
  if (remedy !== undefined) return cell(`${doc}. *Only the default:* ${remedy}`);
  return cell(live === true ? `${doc}. *Live*` : doc);
}

function cell(text: string): string {
  return text.replace(/\|/g, '\\|').replace(/</g, '&lt;');
}
