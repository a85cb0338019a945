import { sameVersion, type DataVersion } from '@batonmq/message';
import { Requests } from '@batonmq/protocol';
import { readJson, type RemotingCommand } from '@batonmq/remoting';
import { pageResponse } from './table-pages';

const FIELDS = Requests.GetAllTopicConfig.header;

class Table {
  private readonly rows: string[];
  dataVersion: DataVersion = { stateVersion: 1, timestamp: 2, counter: 3 };

  constructor(readonly size: number) {
    this.rows = Array.from({ length: size }, (_, at) => `topic-${at}`);
  }

  keys(): string[] {
    return this.rows;
  }

  page(keys: readonly string[]) {
    return { dataVersion: this.dataVersion, table: keys };
  }

  change(): void {
    this.dataVersion = { ...this.dataVersion, counter: this.dataVersion.counter + 1 };
  }
}

/**
 * Fetches like a Java slave, which skips a final page of one row.
 * @source BrokerOuterAPI.getAllTopicConfig
 */
function copyOf(table: Table, afterPage: (page: number) => void = () => {}): { rows: Set<string>; largest: number } {
  const rows = new Set<string>();
  let version: DataVersion | undefined;
  let largest = 0;
  for (let seq = 0, page = 1; ; page += 1) {
    const dataVersion = version === undefined ? '' : JSON.stringify(version);
    const extFields = { topicSeq: String(seq), maxTopicNum: '2000', dataVersion };
    const response = pageResponse(table, FIELDS.decode(extFields), { header: {} });
    const told = readJson(response?.body as Buffer) as { dataVersion: DataVersion; table: string[] };
    largest = Math.max(largest, told.table.length);
    for (const row of told.table) rows.add(row);
    seq += told.table.length;
    version ??= told.dataVersion;
    if (!sameVersion(version, told.dataVersion)) {
      version = told.dataVersion;
      seq = 0;
      rows.clear();
    } else if (seq >= table.size - 1) {
      return { rows, largest };
    }
    afterPage(page);
  }
}

describe('pages for Java slaves', () => {
  it.each([1, 1999, 2000, 2001, 2002, 9001])('cover all %s rows', (size) => {
    const { rows, largest } = copyOf(new Table(size));
    expect([rows.size, largest <= 2001]).toEqual([size, true]);
  });

  it('restart if the table changes', () => {
    const table = new Table(5000);
    expect(copyOf(table, (page) => page === 2 && table.change()).rows.size).toBe(5000);
  });

  it('are returned only for paged requests', () => {
    const request = { extFields: { dataVersion: '' } } as unknown as RemotingCommand;
    expect(pageResponse(new Table(1), FIELDS.of(request), { header: {} })).toBeUndefined();
  });
});
