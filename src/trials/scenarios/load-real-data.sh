#!/usr/bin/env bash
# An operator aims "ukehi load" at a secured cluster with two groups and real data. Needs root.
. "$(dirname "$0")/../lib/measure.bash"
needs root ip curl
hosts "$0"
unpack
name_hosts

ukehi certificates pki host1:member host2:member host3:member tester:write viewer:read > /dev/null || bad certificates
export UKEHI_CLIENT_SECURITY_DIR=$work/pki/tester
UKEHI_GROUPS=2 PKI=pki start_ukehi
for i in {1..200}; do echo "{\"key\":\"user/$i\",\"value\":\"$i\"}"; done | ukehi import
ukehi export > before.txt

# Good if the store has what it had at first: unchanged WHEN
unchanged()
{
    if ukehi export | cmp -s before.txt -; then good "the data is as before $1"; else bad "the data differs $1"; fi
}
# Starts a load in the background, where it takes Ctrl-C as in a terminal: begin NAME OPTION...
begin()
{
    env --default-signal=INT "$tree/ukehi" load --store --keep-changes --save "$1" "${@:2}" > "$1.log" 2>&1 &
    pids[$1]=$!
}
# Good if a load exits with a given code: ends NAME CODE
ends()
{
    wait "${pids[$1]}"
    if [ $? = "$2" ]; then good "$1: $(grep -A 1 ' bytes, ' "$1.log" | tail -n 2 | xargs)"; else bad "$(cat "$1.log")"; fi
    unset "pids[$1]"
}

for measure in reads watches subscribers; do
    begin $measure --measure $measure --rate 500 --warm-up 1 --duration 2 --keys 1000
    ends $measure 0
done
unchanged "after reads, watches and subscribers"

# Both clients must have connected by then, and two cold JVMs with security take long beside three members on two cores.
at=$(($(date +%s) + 20))
for client in one two; do begin $client --rate 500 --at $at --duration 3; done
for client in one two; do ends $client 0; done
ukehi load report one.json two.json --save sum
if [ "$(figure answered sum.json)" = 3000 ]; then good "two clients are added"; else bad "$(cat sum.json)"; fi

begin interrupted --outstanding 1000 --warm-up 0
await 20 grep -q '^ *2 s' interrupted.log
kill -INT "${pids[interrupted]}"
ends interrupted 130
[ -s interrupted.json ] || bad "Ctrl-C leaves no result"
unchanged "after Ctrl-C"

begin killed --rate 500 --warm-up 0
await 20 grep -q '^ *1 s' killed.log
stop killed -KILL
ukehi delete --prefix "$(grep -o 'ukehi-load/.*' killed.log)" || bad "SIGKILL has left no keys"
unchanged "after SIGKILL and \"ukehi delete\""

begin failover --measure watches --rate 500 --warm-up 1 --duration 5
await 20 grep -q '^ *1 s' failover.log
stop "$(awk '$1 == 1 { print substr($NF, 1, 1) }' failover.log)" -KILL
ends failover 0
grep 'leader changed' failover.log || bad "the load has seen no failover"
unchanged "after a failover"

UKEHI_CLIENT_SECURITY_DIR=pki/viewer ukehi load --store 2>&1 | grep 'role read' || bad "the role read is not refused"
keep
