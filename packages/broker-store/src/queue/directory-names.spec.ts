import { isForbidden, substituteFor, topicIn } from './directory-names';

const WINDOWS = { ignoresCase: true, hasWindowsNames: true };

it.each(['Orders', 'a|b', 'CON', 'nul.txt', 'end.', '..\\commitlog', '#1#Orders', '%RETRY%|'.padEnd(255, 'g')])(
  'the substitute for %s is a valid name that identifies the topic',
  (topic) => {
    const name = substituteFor(topic, 12);
    expect([isForbidden(name, WINDOWS), name.length <= 255, topicIn(name)]).toEqual([false, true, topic]);
  },
);
