# Below, NAME is the name of the StatefulSet: the release's name, followed by "-stele" unless it contains that already.

# The image built from deploy/Containerfile, in a registry that your nodes can reach.
image:
  repository: stele
  # Default: the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# 1, 3, 5 or 7. Change it with `helm upgrade`, never with `kubectl scale`: a hook adds and removes the members before
# the pods come and go. It needs a quorum and, with authentication, the `admin` credentials.
# A removed member's volume claim stays until you delete it.
replicas: 3

# When the Job NAME-bootstrap-* is created: "install" (by `helm install`), "always" (also by `helm upgrade`) or "never".
# Pod 0 bootstraps a cluster only while that Job runs, and only if every pod reports an empty volume to it. Once a
# member runs, the Job takes no more reports, adds the other members and ends.
# Use "always" once to complete an installation that failed before that. To `helm template` and Argo CD, every
# rendering is an installation: with them, change to "never" once the cluster runs.
#
# At any other time, a pod with an empty volume waits for a quorum, and rejoins under its old member ID:
#
# * A minority of the volumes is lost. Nothing needs doing. If a volume is gone for good, delete its claim and its pod.
# * A majority is lost. The cluster stops, because only you can accept that writes may be lost. On the survivor with
#   the newest data, run `kubectl exec POD -- touch /var/lib/stele/force-new-cluster`, and delete the pod. It returns
#   as the only member. `helm upgrade --reuse-values` then adds the others again.
# * All are lost, or you start from a backup with "never". In pod 0, run `stele backup restore` or `stele snapshot
#   restore` with these flags and a new --initial-cluster-token:
#     --name NAME-0 --data-dir /var/lib/stele/restored --initial-advertise-peer-urls URL --initial-cluster NAME-0=URL
#   URL is SCHEME://NAME-0.NAME-headless.NAMESPACE.svc.cluster.local:2380. After `mv -T restored data`, pod 0
#   starts as the only member. `helm upgrade --reuse-values` then adds the others. The restore has to end within
#   probes.startupSeconds of the pod's start.
#
# A pod whose member was removed and added again, also by `stelectl member replace`, keeps its old data in
# /var/lib/stele/before-ID until you delete it.
bootstrap: install

# Secrets with the keys tls.crt, tls.key and ca.crt, as cert-manager writes them. A renewed certificate needs no
# restart. Both certificates must be valid for *.NAME-headless.NAMESPACE.svc.cluster.local.
tls:
  client:
    # Its certificate must also be valid for the name that clients use, such as NAME.NAMESPACE.svc. Empty: plaintext.
    secretName: ""
    # Clients must present a certificate from ca.crt. With authentication, its common name is the user.
    requireCertificates: true
  peer:
    # Its certificate needs the usages serverAuth and clientAuth. Empty: plaintext. Decide before the installation.
    secretName: ""
    # The common name that makes a certificate a member's. Set it to "" only if the CA signs nothing else: a peer's
    # address is not checked against its certificate, because reverse DNS lags behind a pod's new address.
    allowedCN: stele-member

# Credentials of the Jobs that add and remove members. The members' pods need none, also to rejoin.
admin:
  # A Secret with tls.crt and tls.key, for tls.client.requireCertificates. With authentication and no password, its
  # common name must be a user with the root role. Empty: tls.client.secretName, which then needs the usage clientAuth.
  certificateSecretName: ""
  # A Secret with the keys username and password, of a user with the root role. Set it once you enable authentication.
  passwordSecretName: ""

# Continuous backup: see docs/backup.md and docs/backup-storage.md. Set either s3.url or claimName.
backup:
  s3:
    # s3://BUCKET/PREFIX
    url: ""
    # For a vendor other than AWS.
    endpoint: ""
    # A Secret whose keys become environment variables: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_REGION.
    # For a web identity, use serviceAccountName instead.
    credentialsSecretName: ""
  # An existing ReadWriteMany claim. The backup goes to /var/backups/stele/NAME.
  claimName: ""
  # A Secret whose key backup.key comes from `stele backup key create`. Empty: no encryption.
  keySecretName: ""
  compress: false
  interval: 1s
  snapshotInterval: 24h
  retention: 168h
  retentionCount: 14

# Kubernetes refuses to change these after the installation. See docs/sizing.md.
persistence:
  size: 10Gi
  # Empty: the default class.
  storageClassName: ""

# Set no CPU limit: throttling causes elections. The memory limit includes the page cache and /dev/shm.
resources:
  requests:
    cpu: 2
    memory: 2Gi
  limits:
    memory: 2Gi

# Of the bootstrap Job and the hook.
jobResources:
  requests:
    cpu: 100m
    memory: 512Mi
  limits:
    memory: 512Mi

# More flags of docs/flags.md, such as --auto-compaction-retention=1h. Without compaction the history fills the disk.
extraArgs: []
# More variables of the members, such as {name: STELE_JAVA_OPTS, value: -Xmx2g}.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

probes:
  # A pod restarts if its member has not opened its ports after this many seconds of waiting and recovery. The warm-up
  # and a snapshot transfer come later, and delay only readiness.
  startupSeconds: 1800
  # A pod restarts if its member has not answered for this many seconds. A missing quorum restarts nothing.
  livenessSeconds: 60

# "required": each member needs a node of its own. "preferred" or "none": members may share one. `affinity` replaces it.
antiAffinity: required
affinity: {}
# Members also prefer different values of this node label. Empty: no preference.
spreadKey: topology.kubernetes.io/zone
nodeSelector: {}
tolerations: []
priorityClassName: ""

# Evictions take one member at a time. A single member gets no budget, which could only block them.
podDisruptionBudget:
  enabled: true

# Needs the Prometheus operator. The job label is NAME-headless, which deploy/alerts.yaml matches if it contains "stele".
serviceMonitor:
  enabled: false
  interval: 15s
  labels: {}

service:
  type: ClusterIP
  annotations: {}

# An existing account for the members. No pod calls the Kubernetes API.
serviceAccountName: ""
podAnnotations: {}
podLabels: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault

# These two are part of the peer URLs. Decide before the installation.
fullnameOverride: ""
clusterDomain: cluster.local
