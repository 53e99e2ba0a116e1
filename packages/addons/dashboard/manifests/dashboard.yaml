# A namespace for sign-in links, which the dashboard may only redeem, and the service account whose permissions an
# administrator's link grants. The dashboard also lists Leases, to date store revisions, and namespaces, to find a user's own.
apiVersion: v1
kind: Namespace
metadata:
  name: flotilla-dashboard
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: dashboard
  namespace: flotilla-dashboard
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: dashboard
  namespace: flotilla-dashboard
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: dashboard
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: User
    name: system:flotilla-dashboard
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: flotilla-dashboard
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [list]
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: flotilla-dashboard
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: flotilla-dashboard
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: User
    name: system:flotilla-dashboard
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: administrator
  namespace: flotilla-dashboard
automountServiceAccountToken: false
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: flotilla-dashboard-administrator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: cluster-admin
subjects:
  - kind: ServiceAccount
    name: administrator
    namespace: flotilla-dashboard
