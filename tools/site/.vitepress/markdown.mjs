import { slugOf } from '../../docs/citations.mjs';

/** The pages are GitHub's Markdown, so Vue's and VitePress's additions to the syntax must not apply. */
export const markdown = {
  anchor: { slugify: slugOf },
  attrs: { disable: true },
  config(md) {
    const { rules } = md.renderer;
    const wrap = (name, wrapper) => {
      const render = rules[name];
      rules[name] = (tokens, index, ...rest) => wrapper(tokens[index], () => render(tokens, index, ...rest));
    };

    for (const name of ['text', 'code_inline']) wrap(name, (_, render) => render().replaceAll('{{', '&#123;&#123;'));
    // A placeholder such as <port> is not a tag.
    wrap('html_inline', ({ content }, render) =>
      /^<(br|!--)/.test(content) ? render() : md.utils.escapeHtml(content),
    );
    wrap('fence', ({ info, content }, render) =>
      info.trim() === 'mermaid' ? `<MermaidDiagram source="${encodeURIComponent(content)}" />` : render(),
    );
  },
};
