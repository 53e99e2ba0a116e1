# The Services that kube-prometheus' ServiceMonitors select. Replace 192.0.2.1 with the addresses of your control planes.
apiVersion: v1
kind: Service
metadata:
  name: kube-scheduler
  namespace: kube-system
  labels: { app.kubernetes.io/name: kube-scheduler }
spec:
  clusterIP: None
  ports: [{ name: https-metrics, port: 10259 }]
---
apiVersion: v1
kind: Endpoints
metadata:
  name: kube-scheduler
  namespace: kube-system
subsets:
  - addresses: [{ ip: 192.0.2.1 }]
    ports: [{ name: https-metrics, port: 10259 }]
---
apiVersion: v1
kind: Service
metadata:
  name: kube-controller-manager
  namespace: kube-system
  labels: { app.kubernetes.io/name: kube-controller-manager }
spec:
  clusterIP: None
  ports: [{ name: https-metrics, port: 10257 }]
---
apiVersion: v1
kind: Endpoints
metadata:
  name: kube-controller-manager
  namespace: kube-system
subsets:
  - addresses: [{ ip: 192.0.2.1 }]
    ports: [{ name: https-metrics, port: 10257 }]
