const MAX_NAME_BYTES = 255;
/** An unpaired surrogate is read back from the log as another character. */
const UNSTORABLE = /[\0\p{Surrogate}]/u;

/** Whether the name is short enough, and stays the same in a record and in a path. */
export function isStorableName(name: string): boolean {
  return (3 * name.length <= MAX_NAME_BYTES || Buffer.byteLength(name) <= MAX_NAME_BYTES) && !UNSTORABLE.test(name);
}

/** Whether the topic name is a valid directory name. */
export function isUsableTopic(name: string): boolean {
  return name !== '' && name !== '.' && name !== '..' && !name.includes('/') && isStorableName(name);
}
