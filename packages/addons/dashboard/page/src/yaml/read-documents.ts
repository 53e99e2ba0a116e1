import { codeFailed } from '../shell/lost-code.ts';

/**
 * Parses the text of an editor.
 * @throws Error if it is invalid, has a duplicate key, or has a Secret from which YAML drops a value
 */
export async function readDocuments(text: string): Promise<readonly unknown[]> {
  const { parseManifestDocuments, warnOfDroppedValues } = await import('@flotilla/yaml').catch(codeFailed);
  return parseManifestDocuments(text, { notesDropped: true }).map((document) => {
    const duplicate = document.duplicates.find(({ isMerged }) => !isMerged);
    if (duplicate !== undefined) throw new Error(`Remove the duplicate key: ${duplicate.message}.`);

    warnOfDroppedValues(document, (warning, { isOfSecret }) => {
      if (isOfSecret) throw new Error(`The Secret would lose a value in ${warning}.`);
    });
    return document.value;
  });
}

/** The mistake for which an object is not sent, if it has one. */
export async function mistakeIn(object: object): Promise<string | undefined> {
  const [{ mistypedValues }, { emptySecretValueProblem, secretShapeProblem }] = await Promise.all([
    import('@flotilla/api/mistyped-values'),
    import('@flotilla/yaml'),
  ]).catch(codeFailed);
  return secretShapeProblem({ ...object }) ?? mistypedValues(object) ?? emptySecretValueProblem({ ...object });
}
