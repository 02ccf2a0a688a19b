# Three members with a disk each. Before you apply it, set the image, and the storage that the members need.
# The pods wait for the secret with their certificate, which is valid for ten years. They pick up a renewed secret
# without a restart. Give pki/app to your clients.
#   ukehi certificates pki cluster:member app:write
#   kubectl create secret generic ukehi --from-file=pki/cluster
apiVersion: v1
kind: Service
metadata:
  name: ukehi
spec:
  # Gives each pod its own DNS name (ukehi-0.ukehi and so on), also while it is not ready, because the members find
  # each other by these names.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: ukehi}
  # Members use port 9001 and clients use port 9101, each with both UDP and TCP. All four are open, but two are not
  # listed here, because "kubectl apply" confuses two entries that have the same port number.
  ports:
    - {name: peers, port: 9001, protocol: UDP}
    - {name: http, port: 9101, protocol: TCP}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ukehi
spec:
  maxUnavailable: 1
  selector: {matchLabels: {app: ukehi}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ukehi
spec:
  serviceName: ukehi
  replicas: 3
  # Starts all pods at once, because a new cluster waits for all its members.
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: ukehi}}
  template:
    metadata:
      labels: {app: ukehi}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9101"}
    spec:
      # Otherwise Kubernetes adds environment variables that begin with UKEHI_, like those of Ukehi's settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext: {runAsNonRoot: true, runAsUser: 999, fsGroup: 999}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: ukehi}}}
      containers:
        - name: ukehi
          image: ukehi
          # The first pod, ukehi-0, is member 1.
          command: [sh, -c, 'UKEHI_MEMBER_ID=$((${HOSTNAME##*-} + 1)) exec ukehi node']
          env:
            - name: UKEHI_MEMBERS
              value: 1=ukehi-0.ukehi:9001:9101,2=ukehi-1.ukehi:9001:9101,3=ukehi-2.ukehi:9001:9101
            - {name: UKEHI_HTTP_ENDPOINT, value: 0.0.0.0}
            - {name: UKEHI_SECURITY_DIR, value: /etc/ukehi/security}
            - {name: UKEHI_HTTP_TOKEN, value: "@/etc/ukehi/security/http.token"}
          ports:
            - {name: peers, containerPort: 9001, protocol: UDP}
            - {name: http, containerPort: 9101, protocol: TCP}
          # A starting member can take minutes to read a long log.
          startupProbe: {httpGet: {path: /health/live, port: 9101}, periodSeconds: 5, failureThreshold: 360}
          livenessProbe: {httpGet: {path: /health/live, port: 9101}, periodSeconds: 10, timeoutSeconds: 5}
          readinessProbe: {httpGet: {path: /health/ready, port: 9101}, periodSeconds: 5, timeoutSeconds: 5}
          resources:
            requests: {cpu: "2", memory: 2Gi}
            limits: {memory: 2Gi}
          volumeMounts:
            - {name: data, mountPath: /var/lib/ukehi}
            - {name: shm, mountPath: /dev/shm}
            - {name: security, mountPath: /etc/ukehi/security, readOnly: true}
      volumes:
        # Containers have 64 MiB of shared memory by default, which is too little. This volume counts towards the
        # container's memory limit.
        - {name: shm, emptyDir: {medium: Memory, sizeLimit: 512Mi}}
        - {name: security, secret: {secretName: ukehi, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 20Gi}}}
