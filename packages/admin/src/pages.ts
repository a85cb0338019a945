/** The header fields with which a broker sends a large report in several responses. */
export interface Paging {
  readonly isPaged: true;
  readonly page: string | undefined;
}

/** Yields the pages of a report. RocketMQ sends it as one. */
export async function* pagesOf<Page extends { readonly nextPage?: string | undefined }>(
  ask: (paging: Paging) => Promise<Page>,
): AsyncGenerator<Page> {
  let page: string | undefined;
  do {
    const response = await ask({ isPaged: true, page });
    page = response.nextPage;
    yield response;
  } while (page);
}
