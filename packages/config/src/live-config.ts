import { BatonError, codeOf, HostError, textOf, type Host } from '@batonmq/host';
import { SyncQueue, type SyncSteps } from '@batonmq/host/internals';
import { ConfigError } from './config-error';
import { decodeText } from './decode-text';
import { type KeySpec } from './key-spec';
import { listenersOf, rejectForeignHosts, rejectSharedPorts, type Listener } from './listeners';
import { readConfigText } from './load-config-file';
import { nearestKey } from './nearest-key';
import { formatProperties, parseProperties } from './properties';
import { readConfig, readValue } from './read-config';
import { replaceProperties } from './replace-properties';
import { liveKeys, type AnySchema } from './schema';
import { accessConfig, monitoringConfig, networkConfig } from './schemas';
import { updatingFile } from './update-file';

/** Options of {@link LiveConfig}. */
export interface LiveConfigOptions<T> {
  readonly schemas: readonly AnySchema[];
  /** The current values. Updates mutate this object in place. */
  readonly values: T;
  /**
   * The file that updates are persisted to, normally the one read at startup. If undefined, updates are lost on restart
   * and the remark says so.
   */
  readonly file: string | undefined;
  /** Other properties found in the file at startup. Included in `text()`, never updated. */
  readonly others?: ReadonlyMap<string, string> | undefined;
  /** Keys that take effect immediately in this program, although they are not declared as `live`. */
  readonly alsoLive?: readonly (keyof T & string)[];
  /** Receives the values as an update would leave them, and throws a ConfigError to reject it. */
  readonly check?: (values: T) => void;
  /**
   * Makes the checks of a start, and throws a BatonError if they fail. It receives the values and the file's keys as
   * the next start would find them.
   */
  readonly checkStart?: (values: T, file: ReadonlyMap<string, string>) => void;
  /** For keys whose default follows from other keys. */
  readonly dependent?: DependentKeys<T>;
  /** Keys that no request may change. */
  readonly blackList: readonly string[];
}

/** Keys that get their value at the start, so that an update of another key can change them for the next start. */
export interface DependentKeys<T> {
  /** The keys as they were given, before the defaults were derived. Saved updates mutate this object in place. */
  readonly given: Partial<T>;
  /**
   * @returns the values that a start with these keys would derive
   * @throws ConfigError to reject the update
   */
  derive(given: Partial<T>): Partial<T>;
}

/** Maximum length of an update in characters; enough for all broker keys. */
const MAX_TEXT = 64 * 1024;
const EMPTY = Buffer.alloc(0);
/** Maximum number of unknown keys listed in the remark. */
const MAX_UNKNOWN_KEYS_SHOWN = 10;

/** The result of a configuration update, as lists of keys. */
export interface LiveUpdate {
  /** Applied immediately. */
  readonly changed: readonly string[];
  /** Persisted, but applied only after a restart. */
  readonly afterRestart: readonly string[];
  readonly unknown: readonly string[];
  /** A one-line note for the operator; `undefined` if the whole update was applied and persisted. */
  readonly remark: string | undefined;
}

/**
 * The configuration of a running program, which operators read and update through admin requests. Components must read
 * live keys from `values` on each use instead of caching them.
 */
export class LiveConfig<T extends object> {
  private readonly keys: Readonly<Record<string, KeySpec<unknown>>>;
  private readonly blackList: ReadonlySet<string>;
  private readonly live: ReadonlySet<string>;
  private readonly updates: SyncQueue;
  /** The values that updates have written to the file. */
  private readonly saved: Record<string, unknown> = {};

  constructor(
    private readonly host: Pick<Host, 'files' | 'log'> & Partial<Pick<Host, 'machine'>>,
    private readonly options: LiveConfigOptions<T>,
  ) {
    this.keys = Object.assign({}, ...[...options.schemas].reverse().map(({ keys }) => keys)) as typeof this.keys;
    this.updates = new SyncQueue(host.files);
    this.blackList = new Set(options.blackList);
    this.live = new Set([...liveKeys({ keys: this.keys }), ...(options.alsoLive ?? [])]);
  }

  /** The values in effect, by key. */
  get values(): Readonly<T> {
    return this.options.values;
  }

  /** All keys with the values in effect, sorted, as properties text; secrets are left out. */
  text(): string {
    const shown = new Map<string, unknown>(this.options.others);
    for (const [key, value] of Object.entries(this.values)) if (this.keys[key] !== undefined) shown.set(key, value);
    for (const key of shown.keys()) if (this.keys[key]?.secret === true) shown.delete(key);
    return formatProperties(shown);
  }

  /**
   * Applies an update in properties format atomically. The file is written before the values take effect; its other
   * lines are preserved, and the previous content is saved to `<file>.bak`. Updates take effect in the order
   * of the calls. A file that cannot be replaced, such as one that is mounted singly, is overwritten.
   *
   * If the file cannot be written at all, live keys still take effect, as in RocketMQ, and the remark says that a
   * restart undoes them. Operators need such updates during an outage, also with a read-only file or a full disk.
   * @param text at most 65,536 characters
   * @throws ConfigError CONFIG_FORBIDDEN, CONFIG_BAD_VALUE, CONFIG_UNREADABLE; CONFIG_INVALID if the next start would
   * fail; CONFIG_UNWRITABLE if a key needs a restart and the file cannot be written
   */
  update(text: string): Promise<LiveUpdate> {
    return this.updates.run(this.updating(text));
  }

  private *updating(text: string): SyncSteps<LiveUpdate> {
    if (text.length > MAX_TEXT) {
      const found = `${text.length} characters`;
      throw new ConfigError('CONFIG_UNREADABLE', `configuration update too large: ${found}, at most ${MAX_TEXT}`, {
        found,
      });
    }

    const properties = parseProperties(text, 'the request');
    for (const key of properties.keys()) {
      if (this.blackList.has(key)) {
        throw new ConfigError('CONFIG_FORBIDDEN', 'Can not update config in black list.', { key });
      }
      if (this.keys[key]?.fileOnly === true) {
        throw new ConfigError('CONFIG_FORBIDDEN', `${key} can only be changed in the configuration file`, { key });
      }
    }

    const texts = new Map<string, string>();
    const values: Record<string, unknown> = {};
    const unknown: string[] = [];
    const warnings: string[] = [];
    for (const [key, value] of properties) {
      const spec = this.keys[key];
      if (spec === undefined) {
        unknown.push(key);
      } else {
        const read = readValue(key, spec, value, 'the request');
        if (read.warning !== undefined) warnings.push(`${key}: ${read.warning}`);
        values[key] = read.value;
        texts.set(key, value);
      }
    }

    this.options.check?.({ ...this.options.values, ...values });
    const changed = [...texts.keys()].filter((key) => this.live.has(key));
    const nextStart = { ...values, ...this.derivedBy(values) };
    const isChanged = (key: string): boolean => nextStart[key] !== (this.values as Record<string, unknown>)[key];
    const differing = Object.keys(nextStart).filter((key) => !this.live.has(key) && isChanged(key));

    // A live key takes effect without the file too, and then changes nothing for the next start.
    const needFile = differing.filter((key) => texts.has(key));
    const notSaved = yield* this.saving(texts, values, needFile);
    const afterRestart = notSaved === undefined ? differing : needFile;
    if (notSaved === undefined) Object.assign(this.options.dependent?.given ?? {}, values);
    for (const key of changed) (this.options.values as Record<string, unknown>)[key] = values[key];

    this.host.log.info({ changed, afterRestart, unknown }, 'configuration updated by request');
    if (warnings.length > 0) this.host.log.warn({ warnings }, 'updated values are probably not what was intended');
    return { changed, afterRestart, unknown, remark: this.remarkOf(notSaved, afterRestart, unknown, warnings) };
  }

  /** The derived values that an update names, or changes for the next start. @throws ConfigError */
  private derivedBy(update: Readonly<Record<string, unknown>>): Record<string, unknown> {
    const { dependent } = this.options;
    if (dependent === undefined) return {};
    const before: Record<string, unknown> = dependent.derive(dependent.given);
    const after = Object.entries(dependent.derive({ ...dependent.given, ...update }));
    return Object.fromEntries(after.filter(([key, value]) => key in update || value !== before[key]));
  }

  /** @returns a remark if the update will not survive a restart */
  private *saving(
    texts: ReadonlyMap<string, string>,
    values: Readonly<Record<string, unknown>>,
    afterRestart: readonly string[],
  ): SyncSteps<string | undefined> {
    const { file } = this.options;
    if (file === undefined) return 'there is no configuration file: changes will be lost on restart';
    if (texts.size === 0) return undefined;

    try {
      const old = this.host.files.readAll(file);
      const content = replaceProperties(old ?? EMPTY, texts);
      if (content === undefined) return this.notSaved(file, 'it is not properties text in UTF-8', afterRestart);

      this.rejectFailingStart(file, old ?? EMPTY, content, values);
      yield* updatingFile(this.host, file, old, content);
      Object.assign(this.saved, values);
      return undefined;
    } catch (error) {
      if (!(error instanceof HostError)) throw error;
      // The error's own text advises changing the permissions, but most such files are read-only on purpose.
      return this.notSaved(file, codeOf(error.cause) ?? error.code, afterRestart, error);
    }
  }

  /** A start that would fail anyway is not the update's fault, and must not keep an operator from making it. */
  private rejectFailingStart(file: string, old: Buffer, content: Buffer, update: object): void {
    const cause = this.startFailure(file, content, update);
    if (cause === undefined || this.startFailure(file, old, {}) !== undefined) return;
    throw new ConfigError(
      'CONFIG_INVALID',
      `nothing was changed, because the next start would fail: ${textOf(cause)}`,
      { cause },
    );
  }

  private startFailure(file: string, bytes: Buffer, update: object): unknown {
    const { schemas, checkStart } = this.options;
    try {
      const { map } = readConfigText(decodeText(bytes), file, [...schemas, accessConfig, networkConfig]);
      checkStart?.({ ...this.options.values, ...this.saved, ...update }, map);

      const listeners = this.listenersWith(map, update);
      rejectSharedPorts(listeners);
      // The addresses in use have worked, even if no interface has them.
      const inUse = this.listenersWith(map, {}).map(({ host }) => host);
      rejectForeignHosts(
        listeners.filter(({ host }) => !inUse.includes(host)),
        this.host.machine,
      );
      return undefined;
    } catch (error) {
      if (error instanceof BatonError) return error;
      throw error;
    }
  }

  private listenersWith(file: ReadonlyMap<string, string>, update: object): Listener[] {
    const monitoring = new Map([...file].filter(([key]) => Object.hasOwn(monitoringConfig.keys, key)));
    const { values } = readConfig(monitoringConfig, monitoring, 'the file');
    return listenersOf({ ...values, ...this.options.values, ...this.saved, ...update });
  }

  /** @throws ConfigError CONFIG_UNWRITABLE if a key needs the file */
  private notSaved(file: string, reason: string, afterRestart: readonly string[], cause?: unknown): string {
    const problem = `the configuration file cannot be written (${reason})`;
    const edit = `edit ${file} or the source that it is generated from`;
    if (afterRestart.length > 0) {
      const keys = afterRestart.join(', ');
      throw new ConfigError('CONFIG_UNWRITABLE', `nothing was changed: ${problem}, and ${keys} would need a restart`, {
        hint: `${edit}, and restart`,
        cause,
      });
    }
    this.host.log.info({ file, reason }, 'the configuration file cannot be written; a restart undoes the update');
    return `a restart undoes this change, because ${problem}: to keep it, ${edit}`;
  }

  private remarkOf(
    notSaved: string | undefined,
    afterRestart: readonly string[],
    unknown: readonly string[],
    warnings: readonly string[],
  ): string | undefined {
    const remarks = unknown.slice(0, MAX_UNKNOWN_KEYS_SHOWN).map((key) => {
      const nearest = nearestKey(key, Object.keys(this.keys));
      return `unknown key ${key} is ignored${nearest === undefined ? '' : `; did you mean ${nearest}?`}`;
    });
    if (unknown.length > MAX_UNKNOWN_KEYS_SHOWN) {
      remarks.push(`${unknown.length - MAX_UNKNOWN_KEYS_SHOWN} more unknown keys are ignored`);
    }
    for (const warning of warnings) remarks.push(warning);
    if (afterRestart.length > 0) remarks.unshift(`in effect after a restart: ${afterRestart.join(', ')}`);
    if (notSaved !== undefined) remarks.unshift(notSaved);
    return remarks.length === 0 ? undefined : remarks.join('; ');
  }
}
