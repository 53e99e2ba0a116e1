import { findProgram } from '@flotilla/testing';
import { type Browser, chromium } from 'playwright-core';

const names = ['chromium', 'chromium-browser', 'google-chrome'];
/** Without these it talks to its maker at once, and a machine without internet answers with hundreds of failures. */
const quiet = [
  '--disable-gpu',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** @returns the path of a browser that tests can drive, if this machine has one */
export function findBrowser(): string | undefined {
  return names.map((name) => findProgram(name)).find((path) => path !== undefined);
}

export function startBrowser(executablePath: string): Promise<Browser> {
  return chromium.launch({ executablePath, args: quiet });
}
