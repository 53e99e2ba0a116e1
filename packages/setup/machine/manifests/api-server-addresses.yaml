# The control planes' own addresses, from which "flotilla join" tells whether pod traffic would cross a public network.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: "flotilla:api-server-addresses", namespace: default }
rules:
  - { apiGroups: [""], resources: [endpoints], resourceNames: [kubernetes], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: "flotilla:api-server-addresses", namespace: default }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: "flotilla:api-server-addresses" }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:bootstrappers:kubeadm:default-node-token" }
