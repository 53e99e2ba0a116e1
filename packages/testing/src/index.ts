export * from './find-program.js';
export * from './requirements.js';
