#!/usr/bin/env bash
# Two of three members are down. The third one still says what it knows, if a stale value is enough.
. "$(dirname "$0")/../lib/common.bash"
for id in 1 2 3; do start $id "$(members 1 2 3)"; done
await_leader "$(clients 1 2 3)"
ukehi put a 1 -e "$(clients 1 2 3)" > /dev/null
sleep 1
stop 1
stop 2
value=$(ukehi get a --consistency stale -e "$(clients 3)" --timeout 10 2> error.txt)
if [ "$value" = 1 ]; then
    good "a stale value without a leader"
else
    bad "no stale value: $(tail -n 1 error.txt)"
fi
