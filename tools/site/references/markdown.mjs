export const code = (text) => `\`${text}\``;

/** Escapes plain text, such as a description from the source code, for Markdown. */
export const plain = (text) => text.replace(/[*_<[\]\\]/g, '\\$&');

export const sentence = (text) =>
  `${plain(text.replace(/^[a-z]+\b/, (word) => word[0].toUpperCase() + word.slice(1)))}.`;

export const table = (headings, rows) =>
  [headings, headings.map(() => '---'), ...rows]
    .map((cells) => `| ${cells.map((cell) => String(cell).replaceAll('|', '\\|')).join(' | ')} |`)
    .join('\n');

/** Joins nested lists of paragraphs, and omits the falsy ones. */
export const page = (...paragraphs) => `${paragraphs.flat(Infinity).filter(Boolean).join('\n\n')}\n`;
