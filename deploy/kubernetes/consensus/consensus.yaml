# The Raft cluster on five nodes.
# ../common adds the probes, volumes and security settings.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: consensus
  labels: {storage: durable}
spec:
  replicas: 5 # must match --peers
  ordinals: {start: 1}
  serviceName: consensus-peers
  selector:
    matchLabels: {app: consensus}
  template:
    metadata:
      labels: {app: consensus, system: consensus}
    spec:
      containers:
        - name: main
          image: lab-consensus
          resources: {requests: {memory: 384Mi}}
          command:
            - node
            - --id=$(ORDINAL)
            - --listen=0.0.0.0
            - --port=4401
            - --peer-listen=0.0.0.0
            - "--peers=1=consensus-1.consensus-peers:4411,\
              2=consensus-2.consensus-peers:4411,\
              3=consensus-3.consensus-peers:4411,\
              4=consensus-4.consensus-peers:4411,\
              5=consensus-5.consensus-peers:4411"
            - --data-dir=/data/node
            - --allow-host=consensus
            - --allow-host=consensus.$(NAMESPACE)
            - --allow-host=consensus.$(NAMESPACE).svc
            - --allow-host=consensus.$(NAMESPACE).svc.cluster.local
            - --allow-host=$(CONSENSUS_SERVICE_HOST)
            - --allow-host=consensus-$(ORDINAL).consensus-peers
            - --allow-host=consensus-$(ORDINAL).consensus-peers.$(NAMESPACE).svc.cluster.local
            - --allow-host=$(POD_IP)
          ports: [{name: http, containerPort: 4401}, {name: peer, containerPort: 4411}]
---
apiVersion: v1
kind: Service
metadata: {name: consensus}
spec:
  selector: {app: consensus}
  ports: [{name: http, port: 4401, targetPort: http}]
---
apiVersion: v1
kind: Service
metadata: {name: consensus-peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node is not ready until it has reached its peers
  selector: {system: consensus}
  ports: [{name: peer, port: 4411}, {name: http, port: 4401}] # Prometheus looks up the port http
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: consensus}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: consensus}
