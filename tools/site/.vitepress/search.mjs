/**
 * Chinese has no spaces, so a run of Chinese characters is split into single characters and overlapping pairs. Together
 * with `combineWith: 'AND'`, that finds any phrase. VitePress sends the source of this function to the browser: it must
 * be self-contained.
 */
export function tokenize(text) {
  const words = text.match(/\p{Script=Han}+|(?:(?!\p{Script=Han})[\p{L}\p{N}])+/gu) ?? [];
  return words.flatMap((word) => {
    if (!/\p{Script=Han}/u.test(word)) return [word];
    const characters = [...word];
    return [...characters, ...characters.slice(1).map((second, index) => characters[index] + second)];
  });
}

export const search = {
  provider: 'local',
  options: {
    detailedView: true,
    miniSearch: {
      options: { tokenize },
      searchOptions: {
        combineWith: 'AND',
        // The changelog mentions every feature, and would otherwise outrank the guides.
        boostDocument: (id) => (id.startsWith('/changelog') ? 0.3 : 1),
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
