/** On a kubelet's serving CSR: the certificate that it renews, in PEM. */
export const currentCertificateAnnotation = 'flotilla.local/current-certificate';

/** The reason for denying a serving CSR for its host name. The node may ask again for its addresses only. */
export const reservedNameReason = 'ReservedName';
