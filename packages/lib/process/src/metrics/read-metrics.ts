import { Counter, Gauge, type Registry } from 'prom-client';

/** Registers a gauge without labels whose value is read at scrape time. */
export function readGauge(registers: Registry[], name: string, help: string, read: () => number): void {
  new Gauge({
    name,
    help,
    registers,
    collect() {
      this.set(read());
    },
  });
}

/** Registers a counter without labels whose total is read at scrape time. */
export function readCounter(registers: Registry[], name: string, help: string, read: () => number): void {
  new Counter({
    name,
    help,
    registers,
    collect() {
      this.reset();
      this.inc(read());
    },
  });
}
