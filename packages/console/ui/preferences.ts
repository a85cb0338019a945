import { Store } from './store';

/** A choice that the browser remembers. */
function preference<const T extends string>(key: string, values: readonly T[], fallback: T, apply: (value: T) => void) {
  const store = new Store(values.find((value) => value === localStorage.getItem(key)) ?? fallback);
  store.subscribe(() => {
    localStorage.setItem(key, store.value);
    apply(store.value);
  });
  apply(store.value);
  return store;
}

const root = document.documentElement;

export const language = preference(
  'language',
  ['en', 'zh-CN'],
  navigator.language.startsWith('zh') ? 'zh-CN' : 'en',
  (value) => {
    root.lang = value;
  },
);

export const theme = preference(
  'theme',
  ['light', 'dark'],
  matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light',
  (value) => {
    root.style.colorScheme = value;
  },
);
