/** Whether a provisioner name is reserved for Kubernetes' built-in plugins, which Flotilla lacks. */
export function isInTreePlugin(provisioner: string): boolean {
  return provisioner.startsWith('kubernetes.io/');
}

export function missingPluginMessage(provisioner: string): string {
  return `no volume plugin matched name: ${provisioner}`;
}
