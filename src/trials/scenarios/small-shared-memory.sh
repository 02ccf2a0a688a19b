#!/usr/bin/env bash
# Each member has 64 MiB of /dev/shm, as a container has by default, and gets values of 1 MB.
. "$(dirname "$0")/../lib/common.bash"
needs root
for id in 1 2 3; do
    start $id "$(members 1 2 3)" unshare --mount sh -c 'mount -t tmpfs -o size=64m tmpfs /dev/shm && exec "$@"' sh
done
await_leader "$(clients 1 2 3)"
java 60 Writes.java "$(clients 1 2 3)" 50 1000000 > writes.txt 2>&1
if grep -q '^50 of' writes.txt; then
    good "$(tail -n 1 writes.txt)"
else
    bad "$(grep ' of 50' writes.txt)"
fi
for id in 1 2 3; do
    lines=$(wc -l < $id.log)
    if ! kill -0 "${pids[$id]}" 2> /dev/null; then
        bad "member $id has ended: $(tail -n 1 $id.log | cut -c 1-200)"
    elif [ "$lines" -gt 30 ]; then
        bad "member $id printed $lines lines"
    elif ! grep -q -- --shm-size $id.log; then
        bad "member $id does not name the remedy"
    else
        good "member $id lives, and names the remedy"
    fi
done
