import { BASE } from '../paths.mjs';
import { KEYWORDS } from './keywords.mjs';

// VitePress sends the source of each function below to the browser, so those that run there must be self-contained.

/**
 * Splits a page or a question into terms. Chinese has no spaces, so a run of Chinese characters is split into
 * overlapping pairs, after the words that only form a question have been removed. A name such as `maxMessageSize` is
 * also found by its parts. A question for a definition gets the title of the page that has the definitions.
 */
export function tokenize(text) {
  const synonyms = {
    延迟: '延时',
    积压: '堆积',
    消费组: '消费者组',
    偏移量: '位点',
    故障转移: '主从切换',
    主备: '主从',
  };
  const plain = text
    .replace(/^(what(?:'s| is| are)|explain|how does(?=.* work))\b/i, 'concepts')
    .replace(/^什么是|是什么[?？]?$/, ' 概念 ')
    .replace(/如何|怎么[办样]?|怎样|为什么|什么|哪些|是否|可以|[是的了吗呢]/g, ' ')
    .replace(new RegExp(Object.keys(synonyms).join('|'), 'g'), (word) => synonyms[word]);
  const words = plain.match(/\p{Script=Han}+|(?:(?!\p{Script=Han})[\p{L}\p{N}])+/gu) ?? [];
  return words.flatMap((word) => {
    if (/^[a-z]+[A-Z]/.test(word)) return [word, ...word.split(/(?<=[a-z])(?=[A-Z])/)];
    const characters = [...word];
    if (!/\p{Script=Han}/u.test(word) || characters.length === 1) return [word];
    return characters.slice(1).map((second, index) => characters[index] + second);
  });
}

/** Drops English stop words, and reduces the others to a stem, so that "receiving" finds "receive". */
export function processTerm(term) {
  const stopWords =
    'a about an and are be between by can do does for from how i if in into is it me my of on or should that the there ' +
    'this to use using want what when which why will with you your';
  const word = term.toLowerCase();
  if (stopWords.split(' ').includes(word)) return null;
  if (!/^[a-z]{4,}$/.test(word)) return word;
  return word
    .replace(/(?<!s)s$/, '')
    .replace(/ation$/, '')
    .replace(/(?<=...)(ing|i?ed?|y)$/, '');
}

/** Runs only while the index is built. */
const extractField = (section, field) =>
  field === 'keywords' ? KEYWORDS[section.id.slice(BASE.length)] : section[field];

/** These stems are in too many sections to choose one, and only break ties. */
const boostTerm = (term) => ('messag concept wher set 消息 概念 在哪 哪里'.split(' ').includes(term) ? 0.2 : 1);

/** A reader with a question wants a guide before a reference, and a short guide before a long one. */
function boostDocument(id) {
  if (/\/(start\/(concepts|install)|operations\/(everyday-tasks|troubleshooting))/.test(id)) return 2;
  if (/\/(operations\/manual|deployment\/(controller-mode|index)|applications\/)/.test(id)) return 1.5;
  return /\/(reference|packages|examples|contents)/.test(id) ? 0.5 : 1;
}

export const search = {
  provider: 'local',
  options: {
    detailedView: true,
    miniSearch: {
      options: { fields: ['title', 'titles', 'keywords', 'text'], extractField, tokenize, processTerm },
      searchOptions: {
        combineWith: 'OR',
        boost: { title: 6, keywords: 8, text: 2, titles: 2 },
        fuzzy: 0.15,
        boostTerm,
        boostDocument,
      },
    },
    locales: {
      zh: {
        translations: {
          button: { buttonText: '搜索', buttonAriaLabel: '搜索' },
          modal: {
            displayDetails: '显示详情',
            resetButtonTitle: '清除',
            backButtonTitle: '关闭搜索',
            noResultsText: '没有找到',
            footer: { selectText: '选择', navigateText: '切换', closeText: '关闭' },
          },
        },
      },
    },
  },
};
