#!/usr/bin/env bash
# Members with security meet restarts, blocked TCP, a new address and 20 % loss, under load. Needs root and iptables.
. "$(dirname "$0")/../lib/common.bash"
needs root ip curl iptables
hosts "$0"
members=1=10.77.0.1:9001:9101,2=10.77.0.2:9001:9101,3=10.77.0.3:9001:9101
export UKEHI_CLIENT_ENDPOINTS=1=10.77.0.1:9101,2=10.77.0.2:9101,3=10.77.0.3:9101
export UKEHI_CLIENT_SECURITY_DIR=$work/pki/ops
ukehi certificates pki host1:member host2:member host3:member ops:admin > /dev/null

run() { start "$1" "$members" ip netns exec "host$1" env UKEHI_HTTP_ENDPOINT=0.0.0.0 UKEHI_SECURITY_DIR="pki/host$1"; }
# Each host drops what comes in and matches, or nothing: drop [MATCH...]
drop()
{
    for host in 1 2 3; do
        ip netns exec "host$host" iptables -F INPUT
        [ $# = 0 ] || ip netns exec "host$host" iptables -A INPUT -i eth0 "$@" -j DROP || { bad iptables; exit; }
    done
}
# Asks on the member's own host, so that no filter is in the way: ask ID PATH
ask() { ip netns exec "host$1" curl --noproxy '*' -fs -m 3 "http://127.0.0.1:9101$2"; }
number() { ask "$1" /status | grep -oE "\"$2\": ?[0-9]+" | grep -oE '[0-9]+$'; }
# The UDP port counts. A member opens its TCP port first, and a cold JVM then needs seconds for the driver and the log.
listens() { ip netns exec "host$1" ss -Hlun 'sport = 9001' | grep -q .; }
has() { [ "$(number "$1" appliedIndex || echo 0)" -gt "$2" ]; }

# Good if the follower applies an entry that is not committed yet: is_back WHEN
is_back()
{
    local began=${EPOCHREALTIME//[.,]} index
    index=$(number "$leader" commitIndex) || { bad "the leader is silent after $1"; return; }
    await 30 has "$id" "$index" || { bad "not back after $1"; return; }
    good "back $(((${EPOCHREALTIME//[.,]} - began) / 1000)) ms after $1"
}
restart()
{
    stop "$id" -KILL
    run "$id"
    for _ in {1..600}; do listens "$id" && break; sleep 0.05; done
}
# Good if all members, or those named, commit 500 writes more: goes_on WHEN [ID...]
goes_on()
{
    local index ids=${*:2}
    index=$(number "$leader" commitIndex) || { bad "the leader is silent $1"; return; }
    for each in ${ids:-1 2 3}; do
        await 20 has "$each" $((index + 500)) || { bad "member $each stands still $1"; return; }
    done
    good "writes go on $1"
}

UKEHI_JAVA_OPTS=-Dagrona.disable.bounds.checks=true run 1
if await 15 grep -q 'bounds.checks' 1.log; then good "$(tail -n 1 1.log)"; else bad "it runs without bounds checks"; fi
stop 1

for id in 1 2 3; do run "$id"; done
await_leader "$UKEHI_CLIENT_ENDPOINTS"
begin_load only 500
leader=$(number 1 leaderId)
first_term=$(last_term)
id=$((leader % 3 + 1))

restart
is_back "its port opened"
if grep 'no keys' ./?.log; then bad "a start or a restart is reported as an error"; else good "no member warns"; fi

drop -p tcp
# New files make all ask for new keys.
ukehi certificates pki host1:member host2:member host3:member ops:admin > /dev/null
sleep 3
goes_on "with TCP blocked"
restart
goes_on "while a restarted member gets no keys" "$leader"
sleep 2
if ask "$id" /health/ready > /dev/null; then bad "it is back without keys"; else good "it stays outside"; fi
drop
is_back "TCP was allowed again"

drop -m statistic --mode random --probability 0.2
goes_on "with 20 % loss"
drop -p udp -m statistic --mode random --probability 0.2
restart
is_back "its port opened, with 20 % loss of datagrams"
drop

ukehi members add "$id=10.77.0.4:9001:9101" > said.txt 2>&1 || bad "the member cannot move: $(cat said.txt)"
stop "$id"
ip -n "host$id" addr del "10.77.0.$id/24" dev eth0
ip -n "host$id" addr add 10.77.0.4/24 dev eth0
members=${members/10.77.0.$id/10.77.0.4}
run "$id"
goes_on "after a member has moved"

end_load only
no_election "$first_term"
