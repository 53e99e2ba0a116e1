/** The image of pause containers, built from the node's own programs. */
export const pauseImage = 'flotilla/pause';
/** The pause container's command. It ignores SIGCHLD, so that the kernel reaps the orphans that PID 1 inherits. */
export const pauseCommand = ['/bin/env', '--ignore-signal=CHLD', '/bin/sleep', 'infinity'];
export const pauseUser = 65_535;
