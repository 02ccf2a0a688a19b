#!/usr/bin/env bash
# Member 3 takes shorter commands than the others, since its settings are older. It leads when member 2 comes back.
. "$(dirname "$0")/../lib/common.bash"
for id in 1 2; do start $id "$(members 1 2 3)"; done
UKEHI_MAX_COMMAND_LENGTH=64k start 3 "$(members 1 2 3)"
await_leader "$(clients 1 2 3)"
stop 2
both=$(clients 1 3)
await_leader "$both"
ukehi transfer 1 -e "$both" > transfer.txt 2>&1 || bad "$(cat transfer.txt)"
java 30 Writes.java "$both" 1 1000000 > put.txt 2>&1
grep -q ' of 1 values' put.txt || bad "the long command was not tried: $(tail -n 3 put.txt)"
ukehi transfer 3 -e "$both" > transfer.txt 2>&1 || bad "$(cat transfer.txt)"
ukehi put short 1 -e "$both" > /dev/null
start 2 "$(members 1 2 3)"
has_short() { [ "$(ukehi get short --consistency stale -e "$(clients 2)" --timeout 3 2> /dev/null)" = 1 ]; }
if await 15 has_short; then
    good "member 2 gets all there is; of the long commands, $(grep ' of 1 ' put.txt)"
else
    bad "member 2 gets nothing any more"
fi
