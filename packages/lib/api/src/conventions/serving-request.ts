/** Annotation on a kubelet's serving CSR. It holds the certificate that is being renewed, in PEM. */
export const currentCertificateAnnotation = 'flotilla.local/current-certificate';

/**
 * The reason for denying a serving CSR because of its hostname. The node may retry with only its IP
 * addresses.
 */
export const reservedNameReason = 'ReservedName';
