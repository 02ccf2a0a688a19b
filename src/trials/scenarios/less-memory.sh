#!/usr/bin/env bash
# A member comes back with less memory than its cluster has agreed on for the built-in store.
. "$(dirname "$0")/../lib/common.bash"
UKEHI_JAVA_OPTS=-XX:MaxDirectMemorySize=512m start 1 "$(members 1)"
await_leader "$(clients 1)"
ukehi put a 1 -e "$(clients 1)" > /dev/null
stop 1
: > 1.log
UKEHI_JAVA_OPTS=-XX:MaxDirectMemorySize=200m start 1 "$(members 1)"
await_leader "$(clients 1)"
if await 10 grep -q 'of state, and its group may hold' 1.log; then
    good "$(grep -m 1 'of state, and its group may hold' 1.log)"
else
    bad "the member says nothing of its memory"
fi
