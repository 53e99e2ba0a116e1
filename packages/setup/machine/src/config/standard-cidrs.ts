import type { ClusterSettings } from '@flotilla/cluster';

export type Cidrs = Pick<ClusterSettings, 'podSubnet' | 'serviceSubnet'>;
export const standardCidrs: Cidrs = { podSubnet: '10.244.0.0/16', serviceSubnet: '10.96.0.0/16' };
