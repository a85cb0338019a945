import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { E2E_ROOT } from './paths';

/** The `sh` blocks of a page, by second-level heading. @param page relative to the repository's root */
export function shellBlocksOf(page: string): Map<string, string[]> {
  const [, ...sections] = readFileSync(join(E2E_ROOT, '..', page), 'utf8').split(/^## /m);
  return new Map(
    sections.map((section) => [
      section.slice(0, section.indexOf('\n')),
      [...section.matchAll(/```sh\n([^]*?)```/g)].map(([, block = '']) => block),
    ]),
  );
}

/** Like {@link shellBlocksOf}, with each section's blocks as one script. */
export function shellSectionsOf(page: string): Map<string, string> {
  return new Map([...shellBlocksOf(page)].map(([heading, blocks]) => [heading, blocks.join('')]));
}
