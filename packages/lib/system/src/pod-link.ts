/**
 * The MAC address of the host's end of every pod's veth pair. udev replaces an address that the kernel chose
 * (`MACAddressPolicy=persistent`), which cuts off a pod that has already cached it. It keeps one that was given.
 */
export const podLinkMac = '02:46:a9:fe:01:01';
