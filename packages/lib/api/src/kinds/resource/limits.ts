/**
 * The limits of the Dynamic Resource Allocation API, which keep objects small enough for a
 * scheduler to cache thousands. Source: k8s.io/api/resource/v1.
 */

/** The maximum number of device requests in a ResourceClaim, and of devices in its allocation. */
export const requestsMax = 32;
export const constraintsMax = 32;
export const configurationsMax = 32;
export const selectorsMax = 32;
export const alternativesMax = 8;
export const consumersMax = 256;
export const devicesPerSliceMax = 128;
/** The device limit of a ResourceSlice in which a device has taints or consumes counters. */
export const advancedDevicesPerSliceMax = 64;
/** The maximum number of a device's attributes and capacities combined. */
export const propertiesPerDeviceMax = 32;
export const attributeBytesMax = 64;
export const identifierBytesMax = 32;
export const poolNameBytesMax = 253;
export const parametersBytesMax = 10 * 1024;
export const deviceConditionsMax = 8;
export const deviceAddressesMax = 16;
export const interfaceNameBytesMax = 256;
export const hardwareAddressBytesMax = 128;
export const taintsMax = 16;
export const bindingConditionsMax = 4;
export const counterSetsPerSliceMax = 8;
export const counterSetsPerDeviceMax = 2;
export const countersPerSetMax = 32;
export const validValuesMax = 10;
