import type { Locator, Page } from 'playwright-core';

/** What a person does in one tab of the dashboard, and the faults of their network. */
export class BrowserUser {
  readonly page: Page;
  /** The page's uncaught errors. */
  readonly errors: string[] = [];

  constructor(page: Page) {
    this.page = page;
    page.setDefaultTimeout(30_000);
    page.on('pageerror', ({ message }) => this.errors.push(message));
  }

  button(name: string): Locator {
    return this.page.getByRole('button', { name, exact: true });
  }

  link(name: string): Locator {
    return this.page.getByRole('link', { name, exact: true });
  }

  async sees(text: string | RegExp): Promise<void> {
    await this.page.getByText(text).first().waitFor();
  }

  /** Types over a field's content. */
  async type(field: Locator, text: string): Promise<void> {
    await field.click();
    await this.page.keyboard.press('Control+a');
    await this.page.keyboard.type(text);
  }

  /** Holds back the next matching request until the returned function is called. */
  async delay(url: RegExp): Promise<() => void> {
    const { promise, resolve } = Promise.withResolvers<void>();
    await this.page.route(url, (route) => promise.then(() => route.continue()), { times: 1 });
    return resolve;
  }

  /** Responds to matching requests with 503, a number of times or until the returned function is called. */
  async fail(url: RegExp, times?: number): Promise<() => Promise<void>> {
    const response = { status: 503, json: { message: 'the API server is busy' } };
    await this.page.route(url, (route) => route.fulfill(response), times === undefined ? {} : { times });
    return () => this.page.unroute(url);
  }

  async leave(): Promise<void> {
    await this.page.context().close();
  }
}
