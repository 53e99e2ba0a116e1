# The addresses that Nodes, Services and Ingresses have under Docker Compose are inside Docker's network. This tells every user,
# also one of a single namespace, where Docker publishes their ports.
apiVersion: v1
kind: ConfigMap
metadata: { name: flotilla-compose, namespace: kube-public }
data:
  publishedAddress: 127.0.0.1
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: flotilla-compose, namespace: kube-public }
rules:
  - { apiGroups: [""], resources: [configmaps], resourceNames: [flotilla-compose], verbs: [get] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: flotilla-compose, namespace: kube-public }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: flotilla-compose }
subjects:
  - { apiGroup: rbac.authorization.k8s.io, kind: Group, name: "system:authenticated" }
