export { tryEach } from '@flotilla/controller-kit';
