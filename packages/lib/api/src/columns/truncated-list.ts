const shownMax = 3;

/** Joins the first three items and counts the rest: `a,b,c + 2 more...` */
export function truncatedList(texts: readonly string[]): string {
  const shown = texts.slice(0, shownMax).join(',');
  return texts.length > shownMax ? `${shown} + ${texts.length - shownMax} more...` : shown;
}
