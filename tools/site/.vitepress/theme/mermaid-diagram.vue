<script>
// The prebuilt script is copied as it is: bundling Mermaid would take longer than the rest of the site.
import mermaidUrl from '@mermaid-js/tiny/dist/mermaid.tiny.js?url';

let loading;
let renderCount = 0;

const loadMermaid = () =>
  (loading ??= new Promise((resolve, reject) => {
    const onload = () => resolve(window.mermaid);
    const onerror = () => reject(new Error(`could not load ${mermaidUrl}`));
    document.head.append(Object.assign(document.createElement('script'), { src: mermaidUrl, onload, onerror }));
  }));
</script>

<script setup>
import { useData } from 'vitepress';
import { nextTick, onMounted, ref, watch } from 'vue';

const props = defineProps({ source: { type: String, required: true } });
const text = decodeURIComponent(props.source);
const { isDark } = useData();
const svg = ref();

async function render() {
  const [mermaid] = await Promise.all([loadMermaid(), document.fonts.ready]);
  const style = getComputedStyle(document.documentElement);
  const variable = (name) => style.getPropertyValue(name).trim();
  mermaid.initialize({
    startOnLoad: false,
    theme: 'base',
    fontFamily: variable('--vp-font-family-base'),
    sequence: { mirrorActors: false, width: 110, height: 44, actorMargin: 30, diagramMarginX: 10 },
    flowchart: { nodeSpacing: 30, rankSpacing: 40 },
    themeVariables: {
      darkMode: isDark.value,
      fontFamily: variable('--vp-font-family-base'),
      fontSize: '14px',
      background: variable('--vp-c-bg'),
      primaryColor: variable('--diagram-node'),
      primaryBorderColor: variable('--vp-c-brand-1'),
      primaryTextColor: variable('--vp-c-text-1'),
      actorLineColor: variable('--vp-c-border'),
      lineColor: variable('--vp-c-text-2'),
      clusterBkg: variable('--vp-c-bg-soft'),
      clusterBorder: variable('--vp-c-border'),
      titleColor: variable('--vp-c-text-2'),
      edgeLabelBackground: variable('--vp-c-bg'),
      noteBkgColor: variable('--vp-c-bg-soft'),
      noteBorderColor: variable('--vp-c-border'),
      noteTextColor: variable('--vp-c-text-1'),
      sequenceNumberColor: variable('--vp-c-bg'),
    },
  });
  svg.value = (await mermaid.render(`diagram-${++renderCount}`, text)).svg;
}

onMounted(async () => {
  watch(isDark, render, { flush: 'post' });
  await render();
  // The diagram has moved the heading that the URL names.
  await nextTick();
  document.getElementById(decodeURIComponent(location.hash.slice(1)))?.scrollIntoView();
});
</script>

<template>
  <div v-if="svg" class="diagram" tabindex="0" v-html="svg" />
  <pre v-else class="diagram">{{ text }}</pre>
</template>
