import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { type Resource, resourceInVersion } from '../api/resources.ts';
import { codeFailed } from '../shell/lost-code.ts';
import type { Editor } from './editor.ts';
import { type Field, type KindSchema, schemaOf, walk } from './schema.ts';
import { typeField } from './yaml-documents.ts';

interface YamlEditorProps {
  /** The resource whose schema the editor uses. By default, each YAML document's `kind` selects the schema. */
  readonly resource?: Resource;
  /** A new value replaces the editor's content. */
  readonly loaded: { readonly text: string };
  readonly isReadOnly?: boolean;
  readonly onChange: (text: string) => void;
}

/** The editor, beside the documentation of the field under the cursor. */
export function YamlEditor({ resource, loaded, isReadOnly = false, onChange }: YamlEditorProps) {
  const host = useRef<HTMLDivElement>(null);
  const [editor, setEditor] = useState<Editor>();
  const [error, setError] = useState<string>();
  const [field, setField] = useState<Field>();
  // The editor outlasts the props with which it was opened.
  const changed = useRef(onChange);
  changed.current = onChange;

  useEffect(() => {
    const schemaFor = async (document: string) => {
      const found = resource ?? resourceInVersion(typeField(document, 'apiVersion'), typeField(document, 'kind'));
      // The editor works without a schema; the API server validates on save.
      return found && schemaOf(found).catch(() => undefined);
    };
    const onCursor = (path: readonly string[], kind: KindSchema | undefined) =>
      setField(kind && path.length > 0 ? walk(kind.schemas, kind.root, path) : undefined);
    const options = { text: loaded.text, schemaFor, onChange: (text: string) => changed.current(text), onCursor };
    const opened = import('./editor.ts')
      .catch(codeFailed)
      .then(({ openEditor }) => (host.current === null ? undefined : openEditor(host.current, options)));
    opened.then(setEditor, ({ message }: Error) => setError(message));
    return () =>
      void opened.then(
        (one) => one?.destroy(),
        () => {},
      );
  }, []);

  // A layout effect runs before the next keystroke, which would otherwise edit the previous text.
  useLayoutEffect(() => editor?.setText(loaded.text), [editor, loaded]);
  useLayoutEffect(() => editor?.setReadOnly(isReadOnly), [editor, isReadOnly]);

  return (
    <div class="editor">
      <div class="code" ref={host} />
      <aside aria-label="Field documentation">
        {error !== undefined && <p class="problem">{error}</p>}
        {field === undefined ? (
          <p class="quiet">Select a field to see its documentation. Ctrl+Space completes field names.</p>
        ) : (
          <>
            <h2>{field.path}</h2>
            <p class="kind">{field.type}</p>
            <p>{field.description}</p>
          </>
        )}
      </aside>
    </div>
  );
}
