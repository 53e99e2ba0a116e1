interface Results {
  success: number;
  error: number;
  passedLast: boolean;
}

/** The results of a component's health checks, as Kubernetes serves them at `/metrics/slis`. */
export class HealthMetrics {
  static readonly path = '/metrics/slis';
  static readonly contentType = 'text/plain; version=0.0.4; charset=utf-8';
  /** Health check results by endpoint and check name. Clients cannot choose either key, so the map is bounded. */
  readonly #results = new Map<string, Map<string, Results>>();

  /** @param endpoint `healthz`, `livez` or `readyz` */
  record(endpoint: string, check: string, passed: boolean): void {
    const checks = this.#results.get(endpoint) ?? new Map<string, Results>();
    const results = checks.get(check) ?? { success: 0, error: 0, passedLast: passed };
    results[passed ? 'success' : 'error'] += 1;
    results.passedLast = passed;
    this.#results.set(endpoint, checks.set(check, results));
  }

  /** Renders the health check metrics in the Prometheus text format. */
  text(): string {
    const all = [...this.#results].flatMap(([type, checks]) => [...checks].map(([name, results]) => ({ type, name, results })));
    const lines = [
      '# HELP kubernetes_healthcheck [STABLE] The last result of a health check: 1 if it passed.',
      '# TYPE kubernetes_healthcheck gauge',
      ...all.map(
        ({ type, name, results }) => `kubernetes_healthcheck{name="${name}",type="${type}"} ${Number(results.passedLast)}`,
      ),
      '# HELP kubernetes_healthchecks_total [STABLE] The number of results of a health check.',
      '# TYPE kubernetes_healthchecks_total counter',
      ...all.flatMap(({ type, name, results }) =>
        (['error', 'success'] as const)
          .filter((status) => results[status] > 0)
          .map((status) => `kubernetes_healthchecks_total{name="${name}",status="${status}",type="${type}"} ${results[status]}`),
      ),
      '# HELP process_start_time_seconds When this process started, as a Unix time in seconds.',
      '# TYPE process_start_time_seconds gauge',
      `process_start_time_seconds ${Math.round(performance.timeOrigin / 1_000)}`,
    ];
    return `${lines.join('\n')}\n`;
  }
}
