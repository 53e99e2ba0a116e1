// Stubs the browser globals that the dashboard's modules read when they load. A test imports this before them.
Object.assign(globalThis, {
  localStorage: { getItem: () => null },
  addEventListener: () => {},
  location: { href: 'http://page.test/' },
});
