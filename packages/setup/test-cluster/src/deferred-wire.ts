import type { Wire } from '@flotilla/client';

/**
 * Delivers requests and responses in later turns of the event loop, in order, as a socket does.
 * Neither side is reentered, and a busy controller cannot starve the test's timers and I/O.
 */
export function deferredWire(wire: Wire): Wire {
  return {
    send(request, listener) {
      let isAbandoned = false;
      let abandon = () => {};
      const later = (deliver: () => void): void => {
        setImmediate(() => {
          if (!isAbandoned) deliver();
        });
      };

      later(() => {
        abandon = wire.send(request, {
          head: (code, headers) => later(() => listener.head(code, headers)),
          data: (text) => later(() => listener.data(text)),
          end: () => later(() => listener.end()),
          fail: (error) => later(() => listener.fail(error)),
        });
      });
      return () => {
        isAbandoned = true;
        abandon();
      };
    },
  };
}
