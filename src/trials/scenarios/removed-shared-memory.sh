#!/usr/bin/env bash
# systemd removes the shared memory of a user whose last session ends, while the members of that user go on. Members with
# one group, and then with two, must still take new clients.
. "$(dirname "$0")/../lib/common.bash"
all=$(clients 1 2 3)
for groups in 1 2; do
    export UKEHI_GROUPS=$groups UKEHI_CLIENT_GROUPS=$groups
    for id in 1 2 3; do start $id "$(members 1 2 3)"; done
    await_leader "$all"
    await 20 ukehi put a before -e "$all" > /dev/null
    for id in 1 2 3; do
        memory=$(sed -n '/warm-up/d; s|.* \(/.*\)/cnc.dat.*|\1|p' "/proc/${pids[$id]}/maps" | head -n 1)
        rm -rf "$memory" "$memory.lock"
    done
    if await 20 ukehi put a after -e "$all" > /dev/null 2>&1 && ukehi status -e "$all" > status.txt; then
        good "groups: $groups; a new client writes, and all members answer"
    else
        bad "groups: $groups; $(ukehi put a after -e "$all" 2>&1 | head -n 2)"
    fi
    for id in 1 2 3; do stop $id; done
    rm -rf 1 2 3
done
