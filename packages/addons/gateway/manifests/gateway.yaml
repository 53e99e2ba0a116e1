# The IngressClass, RBAC rules and Service of `flotilla gateway`. The add-on manager fills in the slice's `endpoints`, binds the ClusterRole to the
# gateways of those nodes, and grants them the Secrets that Ingresses and Gateways name.
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: flotilla
  annotations:
    ingressclass.kubernetes.io/is-default-class: "true"
spec:
  controller: flotilla.local/gateway
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: flotilla:node-gateway
rules:
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [roles]
    resourceNames: ["flotilla:node-gateway"]
    verbs: [list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses, ingressclasses]
    verbs: [get, list, watch]
  - apiGroups: [networking.k8s.io]
    resources: [ingresses/status]
    verbs: [update]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [listenersets, backendtlspolicies]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources: [gatewayclasses, gateways, httproutes, grpcroutes, tlsroutes, tcproutes, udproutes, referencegrants]
    verbs: [get, list, watch]
  - apiGroups: [gateway.networking.k8s.io]
    resources:
      [
        gatewayclasses/status,
        gateways/status,
        httproutes/status,
        grpcroutes/status,
        tlsroutes/status,
        tcproutes/status,
        udproutes/status,
        listenersets/status,
        backendtlspolicies/status,
      ]
    verbs: [update]
  - apiGroups: [apiextensions.k8s.io]
    resources: [customresourcedefinitions]
    verbs: [get, list, watch]
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch, create, update]
  - apiGroups: [""]
    resources: [services]
    verbs: [create, update, delete]
  - apiGroups: [""]
    resources: [services, namespaces, nodes]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [events]
    verbs: [create, patch]
---
# A gateway whose node is no longer chosen still has to see that it has left the Service.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: flotilla:gateway-endpoints
  namespace: kube-system
rules:
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    resourceNames: [gateway]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: flotilla:gateway-endpoints
  namespace: kube-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: flotilla:gateway-endpoints
subjects:
  - apiGroup: rbac.authorization.k8s.io
    kind: Group
    name: flotilla:gateways
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: flotilla:gateway-settings
  namespace: kube-system
rules:
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [flotilla-gateway, flotilla-gateway-claims, flotilla-hostnames]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [flotilla-gateway-claims, flotilla-hostnames]
    verbs: [patch]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [flotilla-acme-challenges]
    verbs: [get]
---
# The gateways write the data: which of two namespaces claimed a hostname first.
apiVersion: v1
kind: ConfigMap
metadata:
  name: flotilla-gateway-claims
  namespace: kube-system
---
# The gateways write the data, and an administrator may: the namespace that owns each hostname.
apiVersion: v1
kind: ConfigMap
metadata:
  name: flotilla-hostnames
  namespace: kube-system
---
# Only its creation time counts: the pods of older Services do not see the gateway's private address until they are annotated.
apiVersion: v1
kind: ConfigMap
metadata:
  name: flotilla-gateway-source
  namespace: kube-system
---
apiVersion: v1
kind: Service
metadata:
  name: gateway
  namespace: kube-system
spec:
  type: NodePort
  ports:
    - { name: http, protocol: TCP, port: 80, targetPort: 10080, nodePort: 30081 }
    - { name: https, protocol: TCP, port: 443, targetPort: 10443, nodePort: 30082 }
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata:
  name: gateway
  namespace: kube-system
  labels:
    kubernetes.io/service-name: gateway
addressType: IPv4
ports:
  - { name: http, protocol: TCP, port: 10080 }
  - { name: https, protocol: TCP, port: 10443 }
endpoints: []
