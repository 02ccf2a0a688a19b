#!/usr/bin/env bash
# A volume is cloned into another namespace of Kubernetes, where its member has the same files and the same address.
# The clone must write nothing into the archive of production.
. "$(dirname "$0")/../lib/common.bash"
needs root
mounts "$0"
mount -t tmpfs tmpfs /var/run/
account=/var/run/secrets/kubernetes.io/serviceaccount
mkdir -p "$account"
export UKEHI_ARCHIVE_DIR=$work/archive UKEHI_CLIENT_ENDPOINTS=$(clients 1)

# The same directory stands for its clone, because a clone of a volume keeps the numbers and times of its files.
write_in()
{
    printf %s "$1" > "$account/namespace"
    start 1 "$(members 1)"
    await_leader "$(clients 1)"
    ukehi put "$2" x > put.txt 2>&1 || bad "$(cat put.txt)"
    stop 1
}
is_archived() { ukehi replay archive --key "$1" 2> /dev/null | grep -q "\"$1\""; }

write_in production first
write_in production second
if is_archived second; then good "a restarted pod archives"; else bad "a restarted pod does not archive"; fi
write_in staging test
if is_archived test; then bad "the clone has written into production's history"; else good "the clone writes nothing"; fi
if grep -q 'is a copy or has moved' 1.log; then good "the clone says why"; else bad "the clone says nothing"; fi
