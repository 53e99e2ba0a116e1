# Public images that work together: nginx proxies requests to a small Python program, which counts them in redis. They find each other by
# their Services' names; redis keeps its data in a directory on its node.
#
#   kubectl apply -f packages/examples/three-tiers.yaml
#   kubectl wait --for=condition=Available --timeout=5m deployment/numbers deployment/count deployment/front
#   curl http://127.0.0.1:30900/
apiVersion: v1
kind: ConfigMap
metadata:
  name: three-tiers
data:
  site.conf: |
    server {
      listen 80;
      location / { proxy_pass http://count:8000; }
    }
  count.py: |
    import os, signal, socket, sys
    from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

    class Count(BaseHTTPRequestHandler):
        def do_GET(self):
            with socket.create_connection(("numbers", 6379), 5) as redis:
                redis.sendall(b"INCR requests\r\n")
                number = redis.recv(100).decode().strip(":\r\n")
            answer = f"request {number}, counted by {os.environ['POD']}\n".encode()
            self.send_response(200)
            self.send_header("content-length", str(len(answer)))
            self.end_headers()
            self.wfile.write(answer)

    # PID 1 of a container ignores SIGTERM unless it has a handler.
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    ThreadingHTTPServer(("", 8000), Count).serve_forever()
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: numbers
spec:
  strategy:
    type: Recreate # two would write to one file
  selector:
    matchLabels: { app: numbers }
  template:
    metadata:
      labels: { app: numbers }
    spec:
      nodeSelector: { kubernetes.io/hostname: node-1 }
      containers:
        - name: redis
          image: redis:7
          args: [--appendonly, "yes", --protected-mode, "no"]
          readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 }
          volumeMounts: [{ name: data, mountPath: /data }]
      volumes:
        - name: data
          hostPath: { path: /var/lib/three-tiers, type: DirectoryOrCreate }
---
apiVersion: v1
kind: Service
metadata:
  name: numbers
spec:
  selector: { app: numbers }
  ports: [{ port: 6379 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: count
spec:
  replicas: 2
  selector:
    matchLabels: { app: count }
  template:
    metadata:
      labels: { app: count }
    spec:
      securityContext: { runAsUser: 1000, runAsNonRoot: true }
      containers:
        - name: python
          image: python:3
          command: [python3, /program/count.py]
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
          readinessProbe: { tcpSocket: { port: 8000 }, periodSeconds: 1 }
          resources: { limits: { memory: 128Mi } }
          volumeMounts: [{ name: program, mountPath: /program, readOnly: true }]
      volumes:
        - name: program
          configMap: { name: three-tiers, items: [{ key: count.py, path: count.py }] }
---
apiVersion: v1
kind: Service
metadata:
  name: count
spec:
  selector: { app: count }
  ports: [{ port: 8000 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: front
spec:
  selector:
    matchLabels: { app: front }
  template:
    metadata:
      labels: { app: front }
    spec:
      containers:
        - name: nginx
          image: nginx
          readinessProbe: { tcpSocket: { port: 80 }, periodSeconds: 1 }
          volumeMounts: [{ name: site, mountPath: /etc/nginx/conf.d/default.conf, subPath: site.conf }]
      volumes:
        - name: site
          configMap: { name: three-tiers }
---
apiVersion: v1
kind: Service
metadata:
  name: front
spec:
  type: NodePort
  selector: { app: front }
  ports: [{ port: 80, nodePort: 30900 }]
