import { findProgram } from '@flotilla/testing';

/** Flotilla, or Kubernetes and etcd as their projects release them. */
export type Subject = 'flotilla' | 'stock';

const kubernetes = 'micromamba create -p DIRECTORY -c conda-forge kubernetes-server=1.34, and put DIRECTORY/bin on PATH';

const installation = {
  h2load: 'apt-get install nghttp2-client',
  nginx: 'apt-get install nginx',
  ping: 'apt-get install iputils-ping',
  wirefilter: 'apt-get install vde-wirefilter',
  traefik: 'micromamba create -p DIRECTORY -c conda-forge traefik, and put DIRECTORY/bin on PATH',
  etcdctl: 'apt-get install etcd-client',
  'kube-apiserver': kubernetes,
  'kube-controller-manager': kubernetes,
  'kube-scheduler': kubernetes,
} as const;

/** @throws Error that says how to install the program */
export function requiredProgram(name: keyof typeof installation): string {
  const path = findProgram(name);
  if (path === undefined) throw new Error(`${name} is not on PATH. To install it: ${installation[name]}`);
  return path;
}
