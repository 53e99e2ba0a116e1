import type { ComponentChildren } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';

/**
 * Buttons whose effect rearranges the page. After a press they stay where they are on the screen until the pointer
 * leaves, so that no other button moves under it.
 */
export function SteadyActions({ children }: { readonly children: ComponentChildren }) {
  const group = useRef<HTMLSpanElement>(null);
  const [held, setHeld] = useState<DOMRect>();

  useEffect(() => {
    if (held === undefined) return undefined;
    const stop = new AbortController();
    const options = { signal: stop.signal, passive: true };
    const release = () => setHeld(undefined);
    const releaseIfOutside = (event: Event) => event.composedPath().some((target) => target === group.current) || release();
    for (const type of ['pointermove', 'pointerdown']) addEventListener(type, releaseIfOutside, options);
    for (const type of ['wheel', 'touchmove', 'keydown', 'resize']) addEventListener(type, release, options);
    return () => stop.abort();
  }, [held]);

  const size = held && { width: `${held.width}px`, height: `${held.height}px` };
  return (
    <span class="steady" style={size}>
      <span
        ref={group}
        class={held === undefined ? 'actions' : 'actions held'}
        style={held && { ...size, left: `${held.left}px`, top: `${held.top}px` }}
        onPointerDown={(event) => setHeld(event.currentTarget.getBoundingClientRect())}
      >
        {children}
      </span>
    </span>
  );
}
