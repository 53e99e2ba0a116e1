import { composeNames, type EnvVar } from '@flotilla/api';
import type { Member } from './member.js';

const isSecretKey = (name: string): boolean => /^[\w.-]{1,253}$/.test(name) && !/^\.(\.|$)/.test(name);

/** The content of a service's Secret: its environment, and the arguments that may be confidential. */
export class Variables {
  readonly data = new Map<string, string>();
  /** The variables whose names a Secret cannot have as keys, such as `Logging:Level`. */
  readonly entries: EnvVar[] = [];
  readonly #secretName: string;
  /** The files and the image's own commands, without the quotes and escapes that differ between them and an argument. */
  readonly #publicText: string;
  #hiddenCount = 0;

  constructor({ service, image }: Member, secretName: string, filesText: string) {
    this.#secretName = secretName;
    const ofImage = [...(image?.cmd ?? []), ...(image?.healthcheck?.test ?? [])];
    this.#publicText = plain([filesText, ...ofImage].join('\n'));

    for (const [name, value] of Object.entries(service.environment ?? {})) {
      if (value === null) continue;
      if (isSecretKey(name)) this.data.set(name, value);
      else this.entries.push({ name, valueFrom: { secretKeyRef: { name: this.#secretName, key: this.#hide(value) } } });
    }
  }

  /**
   * A command as a pod needs it. Everyone who may view the namespace can read that, so an argument stays in the Secret if
   * a variable has put a word into it, as in `--requirepass ${PASSWORD}`.
   */
  command(words: readonly string[]): string[] {
    return words.map((argument) => {
      const isPublic = plain(argument)
        .split(/\s+/)
        .every((word) => this.#publicText.includes(word));
      return isPublic ? argument.replaceAll('$', () => '$$') : `$(${this.#hide(argument)})`;
    });
  }

  #hide(value: string): string {
    const key = `${composeNames.argumentPrefix}${++this.#hiddenCount}`;
    this.data.set(key, value);
    return key;
  }
}

function plain(text: string): string {
  return text.replace(/["'\\$]/g, '');
}
