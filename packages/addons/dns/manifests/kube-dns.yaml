# The objects of cluster DNS. Filled in for each cluster: the Service's `clusterIP`, which is the kubelets' --cluster-dns, and the slice's
# `endpoints`. The RBAC names differ from CoreDNS's, so that installing or removing it leaves them alone.
# DNS authenticates as its node's proxy, which may already list Services, EndpointSlices, Namespaces, NetworkPolicies and Nodes.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: flotilla:node-dns
  namespace: kube-system
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [coredns-custom]
    verbs: [list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames: [kube-dns]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: flotilla:node-dns
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: flotilla:node-dns
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: flotilla:proxies
---
apiVersion: v1
kind: Service
metadata:
  name: kube-dns
  namespace: kube-system
  labels:
    k8s-app: kube-dns
    kubernetes.io/cluster-service: "true"
    kubernetes.io/name: CoreDNS
  annotations:
    prometheus.io/port: "9153"
    prometheus.io/scrape: "true"
spec:
  ports:
    - { name: dns, protocol: UDP, port: 53 }
    - { name: dns-tcp, protocol: TCP, port: 53 }
    - { name: metrics, protocol: TCP, port: 9153 }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: kube-dns
  namespace: kube-system
  labels:
    kubernetes.io/service-name: kube-dns
    k8s-app: kube-dns
addressType: IPv4
ports:
  - { name: dns, protocol: UDP, port: 53 }
  - { name: dns-tcp, protocol: TCP, port: 53 }
  - { name: metrics, protocol: TCP, port: 9153 }
endpoints: []
