# docs/kubernetes.md describes installation, TLS, backup and upgrades, and docs/recovery.md recovery.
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

# 0 to 16 further pods that serve clients but never vote, behind the Service NAME-replica: see docs/operate.md.
# They get nothing of `backup`. Change it like `replicas`. With TLS, both certificates must also be valid for
# *.NAME-replica-headless.NAMESPACE.svc.cluster.local.
readReplicas: 0

# What may bootstrap a new, empty cluster, provided that all volumes are empty. A rollback never does.
#   install   `helm install`
#   always    also the one `helm upgrade` that changes the value to "always", to complete an installation that failed
#   never     nothing; use it to install a release into which you restore a backup
bootstrap: install
# For `helm template` and Argo CD, which cannot tell an installation from a later rendering: they bootstrap only until
# this time, such as "2030-01-31T12:00:00Z". It may be at most a day ahead. `helm install` does not need it.
bootstrapUntil: ""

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

# Credentials with which the Jobs change the number of members. Bootstrap, rejoining and recovery need none.
admin:
  # A Secret with tls.crt and tls.key, for tls.client.requireCertificates. With authentication and no password, its
  # common name must be a user with the root role. Empty: tls.client.secretName, which then needs the usage clientAuth.
  certificateSecretName: ""
  # A Secret with the keys username and password, of a user with the root role. Set it once you enable authentication.
  passwordSecretName: ""

# Continuous backup: see docs/backup.md. Set either s3.url or claimName.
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
  # 0: no limit. A limit deletes the oldest snapshots and their log before their retention time has passed.
  retentionCount: 0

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

# Of the bootstrap Job and the upgrade hook.
jobResources:
  requests:
    cpu: 100m
    memory: 512Mi
  limits:
    memory: 512Mi

# More flags of docs/flags.md, such as --auto-compaction-retention=1h. Without that flag, a new cluster keeps the
# history that fits a fifth of its volumes, and an upgraded or restored one keeps all of it.
extraArgs: []
# More variables of the members, such as {name: STELE_JAVA_OPTS, value: -Xmx2g}.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

probes:
  # A pod restarts if its member has not opened its ports after this many seconds of waiting and recovery. The warm-up
  # and a snapshot transfer come later, and delay only readiness.
  startupSeconds: 1800
  # A pod restarts if its member has not answered for this many seconds, and is killed 5 seconds later if it hangs.
  # A missing quorum restarts nothing.
  livenessSeconds: 60

# A pod that is told to stop goes on serving for up to this many seconds while the quorum cannot spare its member.
# 0: it stops at once.
stopWaitSeconds: 300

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

# Closes the peer port, which gives full access unless it has TLS, to all but the release's own pods. The other TCP ports
# stay open to all. true, false, or auto: true, unless Helm finds that a policy of yours already selects the pods.
networkPolicy:
  enabled: auto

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
# Of all pods, also those of the Jobs.
podAnnotations: {}
podLabels: {}
# Of the Jobs and their pods, where they override the two above.
jobAnnotations: {}
jobLabels: {}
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
