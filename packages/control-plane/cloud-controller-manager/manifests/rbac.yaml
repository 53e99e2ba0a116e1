# What `flotilla cloud-controller-manager` may do. `flotilla init --load-balancer-addresses` applies it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: "system:cloud-controller-manager" }
rules:
  - { apiGroups: [""], resources: [nodes], verbs: [get, list, watch, update, delete] }
  - { apiGroups: [""], resources: [services], verbs: [get, list, watch] }
  - { apiGroups: [""], resources: [namespaces], resourceNames: [kube-system], verbs: [get] }
  - { apiGroups: [""], resources: [nodes/status, services/status], verbs: [update] }
  - { apiGroups: [""], resources: [events], verbs: [create, patch, update] }
  - { apiGroups: [authentication.k8s.io], resources: [tokenreviews], verbs: [create] }
  - { apiGroups: [authorization.k8s.io], resources: [subjectaccessreviews], verbs: [create] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: "system:cloud-controller-manager" }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "system:cloud-controller-manager" }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:cloud-controller-manager" }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: "system::leader-locking-cloud-controller-manager", namespace: kube-system }
rules:
  - { apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create] }
  - {
      apiGroups: [coordination.k8s.io],
      resources: [leases],
      resourceNames: [cloud-controller-manager],
      verbs: [get, list, watch, update],
    }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: "system::leader-locking-cloud-controller-manager", namespace: kube-system }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: "system::leader-locking-cloud-controller-manager" }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: User, name: "system:cloud-controller-manager" }
