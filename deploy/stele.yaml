# Member m1 of three, with mutual TLS for clients and peers. See docs/install.md.
# Any flag of `stele --help` can be set here, without its dashes.
name: m1
data-dir: /var/lib/stele/data
listen-client-urls: https://10.0.0.1:2379
listen-peer-urls: https://10.0.0.1:2380
listen-metrics-urls: http://10.0.0.1:2381

initial-cluster: m1=https://10.0.0.1:2380,m2=https://10.0.0.2:2380,m3=https://10.0.0.3:2380
initial-cluster-token: my-cluster
# "new" counts until the service has started once, which it records in stele.yaml.bootstrapped beside this file.
initial-cluster-state: new

client-transport-security:
  cert-file: /etc/stele/member.crt
  key-file: /etc/stele/member.key
  trusted-ca-file: /etc/stele/ca.crt
  client-cert-auth: true

peer-transport-security:
  cert-file: /etc/stele/member.crt
  key-file: /etc/stele/member.key
  trusted-ca-file: /etc/stele/ca.crt
  client-cert-auth: true
  # The same CA signs client certificates, which must not pass as members.
  allowed-cn: stele-member

# A new cluster keeps the history that fits a fifth of its disks. One that was upgraded or restored keeps
# all of it, unless this is "auto" or a retention.
# auto-compaction-retention: 1h
