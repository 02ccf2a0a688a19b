#!/usr/bin/env bash
# The steps of "Measure your own cluster" in tuning.md, with the package on three hosts. Needs root.
#   load-three-hosts.sh           Ukehi and Aeron Cluster with one command in flight
#   load-three-hosts.sh failover  both at 1,000 a second, and the leader is killed after 5 s
. "$(dirname "$0")/../lib/measure.bash"
needs root ip curl
export MODE=${MODE:-${1:-}}
hosts "$0"
unpack
name_hosts

options=()
[ "$MODE" != failover ] || options=(--rate 1000 --warm-up 5 --duration 20)

# Runs a load, and prints its lines as they come: measure NAME COMMAND...
measure()
{
    local load
    timeout 120 "$tree/ukehi" "${@:2}" "${options[@]}" --save "$1" > >(tee "$1.txt") &
    load=$!
    if [ "$MODE" = failover ] && await 40 grep -qs '^ *5 s' "$1.txt"; then
        stop "$(awk '$1 == 5 { print $NF }' "$1.txt")" -KILL
    fi
    wait "$load"
}

start_ukehi --echo
if measure ukehi load; then good "Ukehi has answered every command"; else bad "ukehi load has failed"; fi
stop_all

for id in 1 2 3; do on "$id" "$tree/ukehi" bench member --hosts host1,host2,host3 --id "$id"; done
# Its client does not send commands again, so a failover leaves some unanswered.
measure aeron bench load --hosts host1,host2,host3 || [ "$MODE" = failover ] || bad "ukehi bench load has failed"
stop_all

echo
if ukehi load report ukehi.json aeron.json --save both; then good "both are in one report"; else bad "no report"; fi
for system in ukehi aeron; do
    [ "$MODE" != failover ] || [ "$(figure leaderChanges $system.json)" -ge 1 ] || bad "$system shows no new leader"
done
keep
