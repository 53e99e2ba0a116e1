/** Matches a JSON string, or any other non-whitespace character. An unclosed string matches too, so that it is scanned only once. */
const tokens = /"(?:[^"\\]|\\.)*"?|\S/g;

/**
 * Returns kubectl's error message for JSON that contains a JavaScript comment, or undefined if
 * there is none. The YAML parser would silently read such a comment as part of the adjacent key.
 */
export function jsonCommentProblem(text: string): string | undefined {
  const looksLikeJson = /^\s*\{\s*["/]/.test(text);
  if (!looksLikeJson) return undefined;

  const openBrackets: string[] = [];
  let last = '';
  for (const { 0: token, index } of text.matchAll(tokens)) {
    const isComment = token === '/' && /^[\s"{[,]\/[/*]/.test(text.slice(index - 1, index + 2));
    if (isComment) return `json: offset ${index + 1}: invalid character '/' ${expected(last, openBrackets.at(-1))}`;
    if (token === '{' || token === '[') openBrackets.push(token);
    if (token === '}' || token === ']') openBrackets.pop();
    last = token;
  }
  return undefined;
}

function expected(last: string, inside: string | undefined): string {
  if (last === '{' || (last === ',' && inside === '{')) return 'looking for beginning of object key string';
  if (['', ':', '[', ','].includes(last)) return 'looking for beginning of value';
  if (inside === undefined) return 'after top-level value';
  return inside === '{' ? 'after object key:value pair' : 'after array element';
}
