/** Lets concurrent requests share a pull and its failure, because Docker Hub limits the pulls of an address. */
export class SharedPulls<Result> {
  readonly #running = new Map<string, Promise<Result>>();

  /**
   * @param key equal for requests of the same image with the same credentials
   * @param mustBeCurrent accepts only a pull that starts after this call. One that is running may have resolved the tag before
   * the push that this pod was created for. The next pull only compares digests if the tag has not moved, which is not counted.
   */
  async run(key: string, mustBeCurrent: boolean, pull: () => Promise<Result>): Promise<Result> {
    if (mustBeCurrent) await this.#running.get(key);

    const running = this.#running.get(key) ?? pull().finally(() => this.#running.delete(key));
    this.#running.set(key, running);
    return running;
  }
}
