# The queue: a broker, a producer and three workers.
# ../common adds the probes, volumes and security settings.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: queue
  labels: {storage: durable}
spec:
  replicas: 1 # the broker is not replicated
  serviceName: queue
  selector:
    matchLabels: {app: queue}
  template:
    metadata:
      labels: {app: queue, system: queue}
    spec:
      containers:
        - name: main
          image: lab-queue
          resources: {requests: {memory: 384Mi}}
          command:
            - broker
            - --listen=0.0.0.0
            - --port=4100
            - --data-dir=/data/node
            - --allow-host=queue
            - --allow-host=queue.$(NAMESPACE)
            - --allow-host=queue.$(NAMESPACE).svc
            - --allow-host=queue.$(NAMESPACE).svc.cluster.local
            - --allow-host=$(QUEUE_SERVICE_HOST)
            - --allow-host=$(POD_IP)
          ports: [{name: http, containerPort: 4100}]
---
apiVersion: v1
kind: Service
metadata: {name: queue}
spec:
  publishNotReadyAddresses: true # a broker with a full disk is not ready, but only its workers can free the disk
  selector: {app: queue}
  ports: [{name: http, port: 4100, targetPort: http}]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: producer
spec:
  replicas: 1
  selector:
    matchLabels: {app: producer}
  template:
    metadata:
      labels: {app: producer, system: queue}
    spec:
      containers:
        - name: main
          image: lab-queue
          resources: {requests: {memory: 64Mi}}
          command:
            - producer
            - --server=queue:4100
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: worker
spec:
  replicas: 3
  selector:
    matchLabels: {app: worker}
  template:
    metadata:
      labels: {app: worker, system: queue}
    spec:
      containers:
        - name: main
          image: lab-queue
          resources: {requests: {memory: 64Mi}}
          command:
            - worker
            - --server=queue:4100
            - --name=$(POD)
            - --work-ms=800
            - --visibility-ms=5000
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: worker}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: worker}
