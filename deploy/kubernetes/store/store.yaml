# The store on three nodes.
# ../common adds the probes, volumes and security settings.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: store
  labels: {storage: durable}
spec:
  replicas: 3 # must match --peers
  ordinals: {start: 1}
  serviceName: store-peers
  selector:
    matchLabels: {app: store}
  template:
    metadata:
      labels: {app: store, system: store}
    spec:
      containers:
        - name: main
          image: lab-store
          resources: {requests: {memory: 640Mi}}
          command:
            - node
            - --id=$(ORDINAL)
            - --listen=0.0.0.0
            - --port=4201
            - --peer-listen=0.0.0.0
            - "--peers=1=store-1.store-peers:4211,\
              2=store-2.store-peers:4211,\
              3=store-3.store-peers:4211"
            - --data-dir=/data/node
            - --allow-host=store
            - --allow-host=store.$(NAMESPACE)
            - --allow-host=store.$(NAMESPACE).svc
            - --allow-host=store.$(NAMESPACE).svc.cluster.local
            - --allow-host=$(STORE_SERVICE_HOST)
            - --allow-host=store-$(ORDINAL).store-peers
            - --allow-host=store-$(ORDINAL).store-peers.$(NAMESPACE).svc.cluster.local
            - --allow-host=$(POD_IP)
          ports: [{name: http, containerPort: 4201}, {name: peer, containerPort: 4211}]
---
apiVersion: v1
kind: Service
metadata: {name: store}
spec:
  selector: {app: store}
  ports: [{name: http, port: 4201, targetPort: http}]
---
apiVersion: v1
kind: Service
metadata: {name: store-peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node is not ready until it has reached its peers
  selector: {system: store}
  ports: [{name: peer, port: 4211}, {name: http, port: 4201}] # Prometheus looks up the port http
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: store}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: store}
