apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 4
  strategy: {rollingUpdate: {maxSurge: 2, maxUnavailable: 1}}
  template:
    spec:
      containers:
      - args: [--request-timeout=4s]
        env: [{name: MAX_RETRIES, value: '4'}, {name: DB_POOL_SIZE, value: '8'}]
        resources: {limits: {memory: 256Mi}}
        livenessProbe: {periodSeconds: 4, failureThreshold: 4, initialDelaySeconds: 20}
        startupProbe: {periodSeconds: 8, failureThreshold: 20}
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: web}
spec:
  parentRefs: [{name: edge}]
  rules: [{backendRefs: [{name: web}], timeouts: {request: 8s, backendRequest: 2s}, retry: {attempts: 2, backoff: 80ms}}]
---
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: web}
spec:
  scaleTargetRef: {name: web}
  minReplicaCount: 4
  maxReplicaCount: 20
  fallback: {replicas: 8}
  triggers: [{type: cpu, metricType: Utilization, metadata: {value: '40'}}]
