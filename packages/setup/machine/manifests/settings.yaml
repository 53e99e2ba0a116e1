# Machines read the record of "flotilla change settings". The part for control planes is encrypted.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: "flotilla:read-settings", namespace: kube-system }
rules:
  - { apiGroups: [""], resources: [secrets], resourceNames: [flotilla-settings], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: "flotilla:read-settings", namespace: kube-system }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: "flotilla:read-settings" }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:nodes" }
