import { useEffect, useRef, useState } from 'preact/hooks';

const confirmationMs = 2_000;

/** A shell command with a button that copies it. */
export function Command({ text }: { readonly text: string }) {
  const code = useRef<HTMLElement>(null);
  const [result, setResult] = useState<string>();
  useEffect(() => {
    if (result === undefined) return;
    const timer = setTimeout(() => setResult(undefined), confirmationMs);
    return () => clearTimeout(timer);
  }, [result]);

  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      setResult('Copied');
    } catch {
      // Browsers have no clipboard API for plain HTTP from another machine, and a user may deny it.
      if (code.current !== null) getSelection()?.selectAllChildren(code.current);
      setResult('Press Ctrl+C');
    }
  };
  return (
    <div class="copyable">
      <code class="command" ref={code}>
        {text}
      </code>
      <button type="button" aria-live="polite" onClick={copy}>
        {result ?? 'Copy'}
      </button>
    </div>
  );
}
