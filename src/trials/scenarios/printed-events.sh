#!/usr/bin/env bash
# A member is killed and comes back. What do the others print?
. "$(dirname "$0")/../lib/common.bash"
for id in 1 2 3; do start $id "$(members 1 2 3)"; done
await_leader "$(clients 1 2 3)"
sleep 2
stop 3 -KILL
sleep 15
start 3 "$(members 1 2 3)"
sleep 5
for id in 1 2; do
    if grep -vE '^(20[0-9-]+T[0-9:.]+Z (INFO|WARN|ERROR)|    )' $id.log > other.txt; then
        bad "member $id prints a line without time and level: $(head -n 1 other.txt)"
    elif ! grep -q ', term ' $id.log; then
        bad "member $id does not print its role"
    elif [ "$(wc -l < $id.log)" -gt 20 ]; then
        bad "member $id prints $(wc -l < $id.log) lines"
    else
        good "member $id prints $(wc -l < $id.log) lines, each with time and level"
    fi
done
