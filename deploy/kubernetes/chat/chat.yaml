# The chat: a broker with a volume, and two servers that store nothing.
# ../common adds the probes, volumes and security settings.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: chat-broker
  labels: {storage: durable}
spec:
  replicas: 1 # must match --peers
  ordinals: {start: 1}
  serviceName: chat-peers
  selector:
    matchLabels: {app: chat-broker}
  template:
    metadata:
      labels: {app: chat-broker, system: chat}
    spec:
      containers:
        - name: main
          image: lab-chat
          resources: {requests: {memory: 1536Mi}}
          command:
            - node
            - --id=$(ORDINAL)
            - --listen=0.0.0.0
            - --port=4301
            - --peer-listen=0.0.0.0
            - "--peers=1=chat-broker-1.chat-peers:4311,\
              2=chat-2.chat-peers:4311,\
              3=chat-3.chat-peers:4311"
            - --data-dir=/data/node
            - --allow-host=chat-broker-1.chat-peers
            - --allow-host=chat-broker-1.chat-peers.$(NAMESPACE).svc.cluster.local
            - --allow-host=$(POD_IP)
          ports: [{name: http, containerPort: 4301}, {name: peer, containerPort: 4311}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: chat
spec:
  replicas: 2 # must match --peers
  ordinals: {start: 2}
  serviceName: chat-peers
  selector:
    matchLabels: {app: chat}
  template:
    metadata:
      labels: {app: chat, system: chat}
    spec:
      containers:
        - name: main
          image: lab-chat
          resources: {requests: {memory: 1536Mi}}
          command:
            - node
            - --id=$(ORDINAL)
            - --listen=0.0.0.0
            - --port=4301
            - --peer-listen=0.0.0.0
            - "--peers=1=chat-broker-1.chat-peers:4311,\
              2=chat-2.chat-peers:4311,\
              3=chat-3.chat-peers:4311"
            - --allow-host=chat
            - --allow-host=chat.$(NAMESPACE)
            - --allow-host=chat.$(NAMESPACE).svc
            - --allow-host=chat.$(NAMESPACE).svc.cluster.local
            - --allow-host=$(CHAT_SERVICE_HOST)
            - --allow-host=chat-$(ORDINAL).chat-peers
            - --allow-host=chat-$(ORDINAL).chat-peers.$(NAMESPACE).svc.cluster.local
            - --allow-host=$(POD_IP)
          ports: [{name: http, containerPort: 4301}, {name: peer, containerPort: 4311}]
---
apiVersion: v1
kind: Service
metadata: {name: chat}
spec:
  selector: {app: chat}
  ports: [{name: http, port: 4301, targetPort: http}]
---
apiVersion: v1
kind: Service
metadata: {name: chat-peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a node is not ready until it has reached its peers
  selector: {system: chat}
  ports: [{name: peer, port: 4311}, {name: http, port: 4301}] # Prometheus looks up the port http
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: chat}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: chat}
