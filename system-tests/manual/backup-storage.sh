# shellcheck shell=bash disable=SC2034,SC2154 # shares variables with its pages and ../lib/manual.sh
mkdir -p /mnt/backup /etc/stele
page docs/backup.md#back-up-to-s3
omit s3:// 'needs a bucket; the script "backup-s3" has one'

page docs/backup.md#encrypt-the-backup
run 'key create'
instead 1840276533 "$(awk '$2 == "primary" { print $1 }' "$output")"

STELE_BACKUP_RETENTION=1s STELE_BACKUP_INTERVAL=100ms run --backup-compress
stelectl put a 1
eventually "the first snapshot" grep -q 'wrote a snapshot' "$work/server.log"

run 'key add'
instead 2967014418 "$(grep -xE '[0-9]+' "$output")"
run_to 'key status'
eventually "retention has deleted the old key's files" prints 'can be removed' \
    stele backup key status /etc/stele/backup.key --backup-dir /mnt/backup/stele
run 'backup extract' 'at revision 2 '

page docs/backup.md#delete-old-series
run 'backup prune' 'keep '
