#!/usr/bin/env bash
# A member stands still while it opens its ports, as on a virtual machine that is moved. It must start afterwards.
. "$(dirname "$0")/../lib/common.bash"
needs curl
start 1 "$(members 1)"

# The start waits only some milliseconds for the peer port, so this loop does not sleep.
port=$(printf ':%04X ' $((PORT + 1)))
until has_ended 1 || grep -qs "$port" /proc/net/udp /proc/net/udp6; do :; done
kill -STOP "${pids[1]}"
sleep 6
kill -CONT "${pids[1]}"
is_decided() { has_ended 1 || is_back 1; }
if await 30 is_decided && is_back 1; then good "the member has started after a pause of 6 s"; else bad "$(tail -n 1 1.log)"; fi
