/**
 * Makes a double-click on a button count once. The second click would repeat the action, or hit the button that has
 * taken its place, such as Delete. Only a column's heading takes both, to reverse the order.
 */
export function ignoreSecondClick(event: MouseEvent): void {
  const button = (event.target as Element).closest('button'); // The cast is safe, because only elements are clicked.
  if (event.detail < 2 || button === null || button.closest('th') !== null) return;
  event.preventDefault();
  event.stopPropagation();
}
