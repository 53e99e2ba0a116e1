/** How many objects of a kind may wait for a hung webhook or aggregated API before the others have to wait too. */
export const spareWorkers = 30;
