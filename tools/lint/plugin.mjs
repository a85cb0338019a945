// Our own lint rules. oxlint.config.mts says where each one applies.
import { noBlockingSync } from './blocking-syncs.mjs';
import { oneStep } from './plain-code.mjs';

/** Returns a rule that reports every match of some selectors. @param {Record<string, string>} messages by selector */
function forbid(messages) {
  return {
    create(context) {
      const reporter = (message) => (node) => context.report({ node, message });
      return Object.fromEntries(Object.entries(messages).map(([selector, message]) => [selector, reporter(message)]));
    },
  };
}

const EXECUTOR = 'NewExpression[callee.name="Promise"] > ArrowFunctionExpression';
/** `timers.after(ms, resolve)` */
const TIMER =
  'CallExpression[callee.property.name="after"][arguments.1.name="resolve"]:matches([callee.object.name="timers"], [callee.object.property.name="timers"])';

export default {
  meta: { name: 'batonmq' },
  rules: {
    'no-blocking-sync': noBlockingSync,
    'no-host-bypass': forbid({
      'NewExpression[callee.name="LRUCache"] Property[key.name=/^(ttl|fetchMethod)/]':
        'These options use the real clock and timers. Keep a time from host.clock in the entry.',
      'MemberExpression[object.name="globalThis"]': 'Bypasses the Host.',
      'ImportExpression, CallExpression[callee.name="require"]': 'Bypasses the import rules.',
      'CallExpression[callee.name="Date"], NewExpression[callee.name="Date"][arguments.length=0]': 'Use host.clock.',
    }),
    'no-own-recovery': forbid({
      'CallExpression > MemberExpression.callee[property.name=/^(on|before)Truncate$/]':
        'Use core.state, which handles truncation: docs/internals/architecture.md, "Derived state".',
      'CallExpression > MemberExpression.callee[property.name="hold"]:matches([object.name="retention"], [object.property.name="retention"])':
        'Use core.state, which handles retention: docs/internals/architecture.md, "Derived state".',
    }),
    'no-own-sleep': forbid({
      [`${EXECUTOR} > ${TIMER}, ${EXECUTOR} > UnaryExpression > ${TIMER}`]:
        'Use sleep(timers, ms) of @batonmq/host/internals.',
    }),
    'no-raw-header-fields': forbid({
      'Identifier[name="extFields"], Literal[value="extFields"]':
        'Declare the field in @batonmq/protocol: docs/decisions/0025-request-declarations.md.',
    }),
    'no-raw-html': forbid({
      ':matches(Identifier, JSXIdentifier)[name=/^(dangerouslySet|inner|outer|insertAdjacent).*HTML$/]':
        'Never render data as HTML.',
    }),
    'no-turns': forbid({
      'Identifier[name=/[tT]imeShares$/], Literal[value="timeShares"]':
        'Only transports take turns. Use TaskScheduler or yieldToEventLoop in a long loop.',
    }),
    'one-step': oneStep,
  },
};
