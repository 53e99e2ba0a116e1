import { errorMessage, type Logger, silentLogger } from '@flotilla/base';

/** A logger for `--logs=summary`. It prints records of at least `level` as plain text, and omits one that repeats the last. */
export function summaryLogger(level: 'warn' | 'error', print: (line: string) => void): Logger {
  let lastLine = '';
  const write = (severity: string, fields: object, message = ''): void => {
    const details = Object.values(fields).map(errorMessage).join(': ');
    const line = `${severity}: ${message}${details && ` (${details})`}`;
    if (line !== lastLine) print(line);
    lastLine = line;
  };
  const logger: Logger = {
    ...silentLogger,
    ...(level === 'warn' && { warn: (fields, message) => write('Warning', fields, message) }),
    error: (fields, message) => write('Error', fields, message),
    child: () => logger,
  };
  return logger;
}
