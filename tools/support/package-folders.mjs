import { readdirSync } from 'node:fs';

/** The names of the folders in packages/, which also has a README. */
export const packageFolders = (directory = 'packages') =>
  readdirSync(directory, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name);
