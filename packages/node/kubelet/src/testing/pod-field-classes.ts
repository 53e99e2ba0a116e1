/**
 * - `applied`: implemented, as are the fields below it unless they say otherwise.
 * - `controlPlane`: read by the scheduler, an admission plugin or a controller.
 * - `stops`: implemented where the runtime has the feature; elsewhere the container does not start.
 * - `warns`: implemented where the runtime has the feature; elsewhere a Warning event names it.
 * - `dropped`: behind a disabled feature gate; the API server removes it with a warning.
 * - `fails`: not implemented; mounting the volume or running the hook fails with an event.
 */
export type FieldClass = 'applied' | 'controlPlane' | 'stops' | 'warns' | 'dropped' | 'fails';

const container = `args command env envFrom image imagePullPolicy lifecycle livenessProbe name ports readinessProbe resizePolicy resources
  restartPolicy securityContext startupProbe stdin stdinOnce terminationMessagePath terminationMessagePolicy tty volumeDevices volumeMounts
  workingDir`;

/**
 * How Flotilla handles each field of PodSpec and its nested types, by API type name. Each string is a
 * whitespace-separated list of field names.
 */
export const podFieldClasses: Readonly<Record<string, Partial<Record<FieldClass, string>>>> = {
  PodSpec: {
    applied: `activeDeadlineSeconds containers dnsConfig dnsPolicy enableServiceLinks ephemeralContainers hostAliases hostIPC hostNetwork hostPID
      hostname hostnameOverride imagePullSecrets initContainers nodeName os overhead priority readinessGates resourceClaims resources restartPolicy
      runtimeClassName securityContext serviceAccountName setHostnameAsFQDN shareProcessNamespace subdomain terminationGracePeriodSeconds volumes`,
    controlPlane: `affinity automountServiceAccountToken nodeSelector preemptionPolicy priorityClassName schedulerName schedulingGates
      serviceAccount tolerations topologySpreadConstraints`,
    stops: 'hostUsers',
    dropped: 'schedulingGroup',
  },
  Container: { applied: `${container} restartPolicyRules` },
  EphemeralContainer: { applied: `${container} targetContainerName`, controlPlane: 'restartPolicyRules' },
  PodSecurityContext: {
    applied: 'fsGroup fsGroupChangePolicy runAsGroup runAsNonRoot runAsUser seLinuxChangePolicy supplementalGroups sysctls',
    stops: 'appArmorProfile seccompProfile supplementalGroupsPolicy',
    warns: 'seLinuxOptions windowsOptions',
  },
  SecurityContext: {
    applied:
      'allowPrivilegeEscalation capabilities privileged procMount readOnlyRootFilesystem runAsGroup runAsNonRoot runAsUser',
    stops: 'appArmorProfile seccompProfile',
    warns: 'seLinuxOptions windowsOptions',
  },
  ResourceRequirements: { applied: 'claims requests', warns: 'limits' },
  ContainerResourceClaim: { applied: 'name request' },
  PodResourceClaim: { applied: 'name resourceClaimName', controlPlane: 'resourceClaimTemplateName' },
  VolumeMount: { applied: 'mountPath mountPropagation name readOnly subPath subPathExpr', stops: 'recursiveReadOnly' },
  Volume: {
    applied: 'configMap csi downwardAPI emptyDir ephemeral hostPath name nfs persistentVolumeClaim projected secret',
    fails: `awsElasticBlockStore azureDisk azureFile cephfs cinder fc flexVolume flocker gcePersistentDisk gitRepo glusterfs iscsi
      photonPersistentDisk portworxVolume quobyte rbd scaleIO storageos vsphereVolume`,
    stops: 'image',
  },
  VolumeProjection: { applied: 'configMap downwardAPI secret serviceAccountToken', dropped: 'clusterTrustBundle podCertificate' },
  EnvVarSource: { applied: 'configMapKeyRef fieldRef fileKeyRef resourceFieldRef secretKeyRef' },
  FileKeySelector: { applied: 'key optional path volumeName' },
  Lifecycle: { applied: 'postStart preStop', dropped: 'stopSignal' },
  LifecycleHandler: { applied: 'exec httpGet sleep', fails: 'tcpSocket' },
  EphemeralVolumeSource: { controlPlane: 'volumeClaimTemplate' },
  ObjectFieldSelector: { applied: 'fieldPath', controlPlane: 'apiVersion' },
  CSIVolumeSource: { applied: 'driver fsType nodePublishSecretRef readOnly volumeAttributes' },
  Capabilities: { applied: 'add drop' },
  ConfigMapEnvSource: { applied: 'name optional' },
  ConfigMapKeySelector: { applied: 'key name optional' },
  ConfigMapProjection: { applied: 'items name optional' },
  ConfigMapVolumeSource: { applied: 'defaultMode items name optional' },
  ContainerPort: { applied: 'containerPort hostIP hostPort name protocol' },
  ContainerResizePolicy: { applied: 'resourceName restartPolicy' },
  ContainerRestartRule: { applied: 'action exitCodes' },
  ContainerRestartRuleOnExitCodes: { applied: 'operator values' },
  DownwardAPIProjection: { applied: 'items' },
  DownwardAPIVolumeFile: { applied: 'fieldRef mode path resourceFieldRef' },
  DownwardAPIVolumeSource: { applied: 'defaultMode items' },
  EmptyDirVolumeSource: { applied: 'medium sizeLimit' },
  EnvFromSource: { applied: 'configMapRef prefix secretRef' },
  EnvVar: { applied: 'name value valueFrom' },
  ExecAction: { applied: 'command' },
  GRPCAction: { applied: 'port service' },
  HTTPGetAction: { applied: 'host httpHeaders path port scheme' },
  HTTPHeader: { applied: 'name value' },
  HostAlias: { applied: 'hostnames ip' },
  HostPathVolumeSource: { applied: 'path type' },
  KeyToPath: { applied: 'key mode path' },
  LocalObjectReference: { applied: 'name' },
  NFSVolumeSource: { applied: 'path readOnly server' },
  PersistentVolumeClaimVolumeSource: { applied: 'claimName readOnly' },
  PodDNSConfig: { applied: 'nameservers options searches' },
  PodDNSConfigOption: { applied: 'name value' },
  PodOS: { applied: 'name' },
  PodReadinessGate: { applied: 'conditionType' },
  Probe: {
    applied:
      'exec failureThreshold grpc httpGet initialDelaySeconds periodSeconds successThreshold tcpSocket terminationGracePeriodSeconds timeoutSeconds',
  },
  ProjectedVolumeSource: { applied: 'defaultMode sources' },
  ResourceFieldSelector: { applied: 'containerName divisor resource' },
  SecretEnvSource: { applied: 'name optional' },
  SecretKeySelector: { applied: 'key name optional' },
  SecretProjection: { applied: 'items name optional' },
  SecretVolumeSource: { applied: 'defaultMode items optional secretName' },
  ServiceAccountTokenProjection: { applied: 'audience expirationSeconds path' },
  SleepAction: { applied: 'seconds' },
  Sysctl: { applied: 'name value' },
  TCPSocketAction: { applied: 'host port' },
  VolumeDevice: { applied: 'devicePath name' },
};
