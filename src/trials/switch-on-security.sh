#!/usr/bin/env bash
# Three members on three hosts get security under load, by the steps of the manual. Needs root.
. "$(dirname "$0")/common.bash"
mounts "$0" --net
# The hosts end with the trial's own mounts.
mkdir -p /run/netns
mount -t tmpfs tmpfs /run/netns
ip link set lo up
ip link add lan type bridge
ip addr add 10.77.0.9/24 dev lan
ip link set lan up
for id in 1 2 3; do
    ip netns add "host$id"
    ip link add "to$id" type veth peer name eth0 netns "host$id"
    ip link set "to$id" master lan up
    ip -n "host$id" addr add "10.77.0.$id/24" dev eth0
    ip -n "host$id" link set eth0 up
    ip -n "host$id" link set lo up
done
unset UKEHI_IDLE_STRATEGY
members=1=10.77.0.1:9001:9101,2=10.77.0.2:9001:9101,3=10.77.0.3:9001:9101
export UKEHI_CLIENT_ENDPOINTS=1=10.77.0.1:9101,2=10.77.0.2:9101,3=10.77.0.3:9101

is_ready() { curl --noproxy '*' -fs -m 3 "http://10.77.0.$1:9101/health/ready" > /dev/null; }
run() { start "$1" "$members" ip netns exec "host$1" env UKEHI_HTTP_ENDPOINT=0.0.0.0 "${@:2}"; }

# Restarts one member after the other with its certificate: restart_each [SETTING=VALUE]
restart_each()
{
    for id in 1 2 3; do
        stop "$id"
        run "$id" UKEHI_SECURITY_DIR="$work/pki/host$id" "$@"
        await 30 is_ready "$id" || { bad "member $id is not ready: $(tail -n 1 "$id.log")"; exit; }
    done
}
begin_load()
{
    java 300 BackupLoad.java write "$UKEHI_CLIENT_ENDPOINTS" "${RATE:-5000}" "$1" > "$1.log" 2>&1 &
    pids[$1]=$!
    sleep 4
}
end_load()
{
    touch "$1.stop"
    if wait "${pids[$1]}"; then good "the $1 client: $(tail -n 1 "$1.log")"; else bad "$1: $(tail -n 5 "$1.log")"; fi
    unset "pids[$1]"
}
# Good if a command fails with a text: refused TEXT ARGUMENT...
refused()
{
    if ! ukehi "${@:2}" > said.txt 2>&1 && grep -q "$1" said.txt; then
        good "ukehi ${*:2}: $(grep -m 1 "$1" said.txt)"
    else
        bad "ukehi ${*:2}: $(cat said.txt)"
    fi
}
is_quiet() { grep 'security.plain' "$1.log" | tail -n 1 | grep -q 'no plain datagrams come'; }

for id in 1 2 3; do run "$id"; done
ukehi certificates pki host1:member host2:member host3:member shop:write grafana:read ops:admin || bad certificates
await_leader "$UKEHI_CLIENT_ENDPOINTS"
if grep -q 'has no security' 1.log; then good "a member says that it is open"; else bad "no warning"; fi

begin_load plain
restart_each UKEHI_SECURITY_PLAIN=true
UKEHI_CLIENT_SECURITY_DIR=$work/pki/shop begin_load secure
end_load plain
for id in 1 2 3; do await 40 is_quiet "$id" || bad "member $id still gets plain datagrams"; done
restart_each
end_load secure

refused 'no leader\|no answer' get key1 --timeout 2
UKEHI_CLIENT_SECURITY_DIR=pki/grafana refused 'role read' put key1 1
UKEHI_CLIENT_SECURITY_DIR=pki/shop refused 'role admin' members remove 3
UKEHI_CLIENT_SECURITY_DIR=pki/grafana ukehi get key1 || bad "the role read cannot read"
UKEHI_CLIENT_SECURITY_DIR=pki/ops ukehi status || bad "there is no status"
stop 3
UKEHI_MEMBER_ID=3 UKEHI_MEMBERS=$members UKEHI_DATA_DIR=$work/3 UKEHI_SECURITY_DIR=pki/host3 \
    ip netns exec host3 "$tree/ukehi" doctor | grep 'security\|TCP' || bad "doctor says nothing about security"
