// Parts of the SVG plots in docs/images.

/** Okabe and Ito's palette, which colour-blind readers can tell apart. */
export const COLORS = ['#0072b2', '#56b4e9', '#d55e00', '#009e73', '#e69f00', '#cc79a7', '#000000'];

const escaped = (words) => String(words).replaceAll('&', '&amp;').replaceAll('<', '&lt;');

export const text = (x, y, words, attributes = '') =>
  `<text x="${Math.round(x)}" y="${Math.round(y)}"${attributes && ` ${attributes}`}>${escaped(words)}</text>`;

/** The smallest of 1, 2, 3, 4, 6, 8 or 10 times a power of ten that is at least `value`. */
export function roundUp(value) {
  if (!(value > 0)) return 1;
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 3, 4, 6, 8, 10].find((factor) => factor * power >= value);
}

/** One line of `[label, color]` entries, starting at `x`. */
export function legend(x, y, entries) {
  const spans = entries.map(
    ([label, color], index) => `<tspan dx="${index && 18}" fill="${color}">■</tspan> ${escaped(label)}`,
  );
  return `<text x="${x}" y="${y}">${spans.join('')}</text>`;
}

export const svg = (width, height, elements) =>
  [
    `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 ${width} ${height}" font-family="sans-serif" font-size="12">`,
    `<rect width="${width}" height="${height}" fill="#fff"/>`,
    ...elements,
    '</svg>\n',
  ].join('\n');
