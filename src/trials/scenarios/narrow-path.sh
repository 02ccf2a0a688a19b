#!/usr/bin/env bash
# Three members and a client are each behind a router, whose routes narrow while the cluster runs. Their own interfaces
# keep an MTU of 1,500. With default settings each must send many datagrams with one write, and none in IP fragments.
# If the user sets longer datagrams, the logs, a metric and "ukehi doctor" must say what is lost. Needs root.
#   narrow-path.sh [MODE...]   v4, v6, v4-secure and v6-secure; all by default
. "$(dirname "$0")/../lib/common.bash"
needs root ip curl
mounts "$0" --net
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
export UKEHI_WARM_UP=false UKEHI_CLIENT_WARM_UP=false UKEHI_CLIENT_CLUSTER_ID=-7 UKEHI_HTTP_ENDPOINT=127.0.0.1
unset UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY
compile LongValues.java
ukehi certificates pki host{1,2,3}:member host4:write > /dev/null 2>&1 || bad certificates

# This network is the router, and host 4 has the client.
ip link set lo up
echo 1 | tee /proc/sys/net/ipv4/ip_forward /proc/sys/net/ipv6/conf/all/forwarding > /dev/null
for id in 1 2 3 4; do
    ip netns add "host$id"
    ip link add "to$id" type veth peer name eth0 netns "host$id"
    ip -batch - <<< "addr add 10.77.$id.9/24 dev to$id
        addr add fd77:$id::9/64 dev to$id nodad
        link set to$id up"
    ip -n "host$id" -batch - <<< "addr add 10.77.$id.1/24 dev eth0
        addr add fd77:$id::1/64 dev eth0 nodad
        link set eth0 up
        link set lo up
        route add default via 10.77.$id.9
        route add default via fd77:$id::9"
done

on() { ip netns exec "host$1" "${@:2}"; }

# Gives the router's routes to all hosts an MTU, and lets the hosts forget the one that they have learned: narrow MTU
narrow()
{
    for id in 1 2 3 4; do
        ip route replace "10.77.$id.1" dev "to$id" mtu lock "$1"
        ip route replace "fd77:$id::1" dev "to$id" mtu lock "$1"
        for family in 4 6; do ip -n "host$id" "-$family" route flush cache; done
    done
}

# Prints the writes to UDP sockets and the IP fragments of the hosts and the router. The kernel counts a write once,
# however many datagrams it makes of it.
counts()
{
    { cat /proc/net/snmp{,6}; for id in 1 2 3 4; do on "$id" cat /proc/net/snmp{,6}; done; } | awk '
        $1 == "Udp:" && $2 ~ /^[0-9]/ { writes += $5 }    $1 == "Udp6OutDatagrams" { writes += $2 }
        $1 == "Ip:" && $2 !~ /^[0-9]/ { for (i = 2; i <= NF; i++) if ($i == "FragCreates") column = i }
        $1 == "Ip:" && $2 ~ /^[0-9]/ { fragments += $column }    $1 == "Ip6FragCreates" { fragments += $2 }
        END { print writes, fragments }'
}

# Sends 4 MB, and sets "writes" and "fragments" to what that took.
send()
{
    local before
    read -ra before <<< "$(counts)"
    # shellcheck disable=SC2086 # It may be empty.
    on 4 timeout 60 "${jvm[@]}" ${UKEHI_JAVA_OPTS:-} LongValues > client.log 2>&1 ||
        { bad "$mode: the client has failed: $(grep -m 1 ^Exception client.log)"; exit; }
    read -r writes fragments <<< "$(counts)"
    writes=$((writes - before[0])) fragments=$((fragments - before[1]))
}

security() { if [[ $mode = *-secure ]]; then echo "$work/pki/host$1"; else echo off; fi; }
ask() { on "$1" curl --noproxy '*' -fs -m 3 "http://127.0.0.1:9101$2"; }
is_up() { ask "$1" /health/ready > /dev/null; }
losses() { for id in 1 2 3; do ask "$id" /metrics; done | sed -n 's/^ukehi_udp_offload_lost{cause="\(.*\)"} 1.*/\1/p'; }
has_recovered() { send && [ -z "$(losses)" ]; }
doctor()
{
    UKEHI_MEMBER_ID=$1 UKEHI_MEMBERS=$members UKEHI_DATA_DIR=$work/$1 UKEHI_SECURITY_DIR=$(security "$1") \
        on "$1" "$tree/ukehi" doctor | grep 'UDP offload'
}

start_all()
{
    rm -rf [123] [123].log
    for id in 1 2 3; do
        UKEHI_MEMBER_ID=$id UKEHI_MEMBERS=$members UKEHI_DATA_DIR=$work/$id UKEHI_SECURITY_DIR=$(security "$id") \
            ip netns exec "host$id" "$tree/ukehi" node --echo > "$id.log" 2>&1 &
        pids[$id]=$!
    done
    for id in 1 2 3; do await 60 is_up "$id" || { bad "$mode: member $id: $(tail -n 3 "$id.log")"; exit; }; done
}

with_defaults()
{
    # The 4 MB travel four times, which makes 13,000 datagrams.
    for mtu in 1500 1420 1280; do
        narrow "$mtu"
        send
        said="$mode, MTU $mtu: $writes writes and $fragments IP fragments"
        ((writes < 4000 && fragments == 0)) && [ -z "$(losses)" ] && good "$said" || bad "$said; lost: $(losses)"
    done
}

with_longer_datagrams()
{
    local remedy='MTU of 1280, .*-Daeron.mtu.length=1216' leader
    [[ $mode = v6* ]] || remedy=${remedy/1216/1248}
    send
    said="$mode, datagrams of 1,408 bytes: $writes writes and $fragments IP fragments"
    ((writes > 4000 && fragments > 0)) && good "$said" || bad "$said, so the path is not narrow"
    leader=$(grep -l "$remedy" [123].log | head -n 1)
    [ -n "$leader" ] && good "$mode: $(grep -m 1 "$remedy" "$leader")" || { bad "$mode: no log has the remedy"; return; }
    ! grep Exception [123].log || bad "$mode: a log has an error without its cause"
    grep -q "$remedy" client.log && good "$mode: the client says so too" || bad "$mode: the client says nothing"
    [ "$(losses | sort -u)" = narrow_path ] && good "$mode: the metric names the path" || bad "$mode: lost: $(losses)"
    doctor "${leader%.log}" | grep -q "^warning .*$remedy" && good "$mode: the doctor warns" ||
        bad "$mode: the doctor says $(doctor "${leader%.log}")"
    narrow 1500
    await 60 has_recovered && good "$mode: the members recover with the path" || bad "$mode: still lost: $(losses)"
}

address() { if [[ $mode = v4* ]]; then echo "10.77.$1.1"; else echo "[fd77:$1::1]"; fi; }

[ $# -gt 0 ] || set -- v4 v6 v4-secure v6-secure
for mode; do
    members=$(for id in 1 2 3; do echo "$id=$(address "$id"):9001:9101"; done | paste -sd, -)
    export UKEHI_CLIENT_ENDPOINTS=${members//:9001/}
    unset UKEHI_CLIENT_SECURITY_DIR UKEHI_JAVA_OPTS
    [[ $mode != *-secure ]] || export UKEHI_CLIENT_SECURITY_DIR=$work/pki/host4
    narrow 1500
    start_all
    with_defaults
    for id in 1 2 3; do stop "$id"; done
    export UKEHI_JAVA_OPTS=-Daeron.mtu.length=1408
    start_all
    with_longer_datagrams
    for id in 1 2 3; do stop "$id"; done
done
