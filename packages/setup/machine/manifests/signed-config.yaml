# The annotation of this ClusterRole holds the signed configuration; see src/cluster/signed-config.ts.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "flotilla:signed-config" }
rules:
  - { apiGroups: [rbac.authorization.k8s.io], resources: [clusterroles], resourceNames: ["flotilla:signed-config"], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "flotilla:signed-config" }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "flotilla:signed-config" }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:bootstrappers:kubeadm:default-node-token" }
  - { apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:nodes" }
