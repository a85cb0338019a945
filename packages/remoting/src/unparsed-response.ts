import { FLAG_RESPONSE, type ExtFields, type RemotingCommand } from './command';

/** Every such number is an int32. */
const NUMBER = '(0|-?[1-9]\\d{0,8})';
/** The content of a JSON string without escapes. */
const TEXT = '[^"\\\\\\x00-\\x1f]*';
/** Leaves the names that the parser rejects to the parser; see `isLargeIndex`. */
const FIELD = `"(?![1-9]\\d+")${TEXT}":"${TEXT}"`;
/** The JSON header of a response exactly as brokers write it; see `jsonHeaderText`. */
const USUAL_HEADER = new RegExp(
  `^\\{"code":${NUMBER},"extFields":(\\{${FIELD}(?:,${FIELD})*\\}),"flag":${FLAG_RESPONSE},"language":"(JAVA|OTHER)",` +
    `"opaque":${NUMBER},(?:"remark":"(${TEXT})",)?"serializeTypeCurrentRPC":"JSON","version":${NUMBER}\\}$`,
);

/**
 * A response whose fields are parsed only if they are read, so that a relay can pass on their text. A spread of it has
 * no `extFields`.
 *
 * Requests have no such form: a relay writes them from the fields that it authorized, so that a broker cannot read
 * duplicate keys or escapes differently.
 */
export class UnparsedResponse implements RemotingCommand {
  readonly code: number;
  readonly opaque: number;
  readonly flag = FLAG_RESPONSE;
  readonly version: number;
  readonly language: string;
  readonly remark: string | undefined;
  readonly serializeType = 'JSON';
  /** A JSON object whose values are strings. */
  readonly fieldsJson: string;
  private fields: ExtFields | undefined;

  private constructor(
    match: RegExpExecArray,
    readonly body: Buffer | undefined,
  ) {
    this.code = Number(match[1]);
    this.fieldsJson = match[2] as string;
    this.language = match[3] as string;
    this.opaque = Number(match[4]);
    this.remark = match[5];
    this.version = Number(match[6]);
  }

  /** @returns undefined for a request, and for a JSON header of any other form than the usual one */
  static read(header: Buffer, body: Buffer | undefined): UnparsedResponse | undefined {
    const match = USUAL_HEADER.exec(header.toString('utf8'));
    return match === null ? undefined : new UnparsedResponse(match, body);
  }

  get extFields(): ExtFields {
    this.fields ??= JSON.parse(this.fieldsJson) as ExtFields;
    return this.fields;
  }
}
