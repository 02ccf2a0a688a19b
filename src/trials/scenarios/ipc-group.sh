#!/usr/bin/env bash
# A member and its client run as two users. The client connects only if it is in the group that the member names.
# shellcheck disable=SC2046 # "as" prints the words of a command.
. "$(dirname "$0")/../lib/common.bash"
needs root
unset UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY
chmod 1777 "$work"
export UKEHI_AERON_DIR=$work/driver UKEHI_CLIENT_AERON_DIR=$work/driver UKEHI_JAVA_OPTS=-Duser.name=trial$$
group=60999
# The start of a command that runs as a user with further groups: as USER GROUPS
as() { echo setpriv "--reuid=$1" "--regid=$1" "--groups=$2"; }
put() { $(as 60002 "$1") "$tree/ukehi" put a "$(head -c 100000 /dev/zero | tr '\0' x)" -e 1=ipc --timeout 20 2>&1; }
refused() { local said; if ! said=$(put "$1") && [[ $said = *permissions* ]]; then good "$2"; else bad "$2: $said"; fi; }
$(as 60002 60002) test -r "$jar" || lacks "a checkout that other users can read"

start 1 "$(members 1)" $(as 60001 $group)
UKEHI_CLIENT_AERON_DIR='' await_leader "$(clients 1)"
refused $group "without the setting, another user is refused"
stop 1

export UKEHI_IPC_GROUP=$group
start 1 "$(members 1)" $(as 60001 $group)
UKEHI_CLIENT_AERON_DIR='' await_leader "$(clients 1)"
if said=$(put $group); then good "a user of the group writes"; else bad "a user of the group: $said"; fi
refused 60002 "a user outside of the group is refused"
stop 1

start 1 "$(members 1)" $(as 60001 60001)
wait "${pids[1]}"
unset 'pids[1]'
if grep -q "add the member's user to that group" 1.log; then
    good "a member outside of the group says so"
else
    bad "a member outside of the group: $(tail -n 3 1.log)"
fi
