/** On the Secrets in which `flotilla deploy` records releases: the name of the application. */
export const releaseRecordLabel = 'flotilla.local/release-of';

/** On such a Secret: the images of the release, separated by spaces. They count as used, because a rollback needs them. */
export const releaseImagesAnnotation = 'flotilla.local/release-images';
