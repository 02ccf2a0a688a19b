#!/usr/bin/env bash
# Three members on three hosts get security under load, and then a new CA, by the steps of the manual. Needs root.
. "$(dirname "$0")/../lib/common.bash"
needs root ip curl
hosts "$0"
unset UKEHI_IDLE_STRATEGY
members=1=10.77.0.1:9001:9101,2=10.77.0.2:9001:9101,3=10.77.0.3:9001:9101
export UKEHI_CLIENT_ENDPOINTS=1=10.77.0.1:9101,2=10.77.0.2:9101,3=10.77.0.3:9101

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
# Good if a command fails with a text: refused TEXT ARGUMENT...
refused()
{
    if ! ukehi "${@:2}" > said.txt 2>&1 && grep -q "$1" said.txt; then
        good "ukehi ${*:2}: $(grep -m 1 "$1" said.txt)"
    else
        bad "ukehi ${*:2}: $(cat said.txt)"
    fi
}
has_one_named_session() { [ "$(ukehi wal dump "$work/3" | grep -c 'named session open')" = 1 ]; }

# Copies files of another CA to all, and gives them time to read those: take FILE...
take()
{
    for name in host1 host2 host3 shop grafana ops; do
        for file; do cp "next/$name/$file" "pki/$name/"; done
    done
    sleep 4
}

for id in 1 2 3; do run "$id" UKEHI_SECURITY_DIR=off; done
names=(host1:member host2:member host3:member shop:write grafana:read ops:admin)
for ca in pki next; do ukehi certificates "$ca" "${names[@]}" > /dev/null || bad certificates; done
await_leader "$UKEHI_CLIENT_ENDPOINTS"

begin_load plain 5000
restart_each UKEHI_SECURITY_PLAIN=true
export UKEHI_CLIENT_SECURITY_DIR=$work/pki/shop
ukehi status | grep -m 1 'the last from 10.77.0.9' || bad "the status does not name the plain client"
begin_load secure 5000
if await 20 has_one_named_session; then
    good "only the secure client's session has a name"
else
    bad "the log does not have exactly one session with a name"
fi
end_load plain
await 40 are_quiet || bad "members still get plain datagrams: $(ukehi status)"
restart_each
end_load secure
begin_load last 20000

before=$(last_term)
ukehi certificates pki "${names[@]}" > /dev/null
sleep 4
for file in pki/*/ca.crt; do cat next/ca.crt >> "$file"; done
sleep 4
take tls.crt tls.key
take ca.crt
end_load last
no_election "$before"

unset UKEHI_CLIENT_SECURITY_DIR
refused 'no leader\|no answer' get key1 --timeout 2
UKEHI_CLIENT_SECURITY_DIR=pki/grafana refused 'role read' put key1 1
UKEHI_CLIENT_SECURITY_DIR=pki/shop refused 'role admin' members remove 3
UKEHI_CLIENT_SECURITY_DIR=pki/grafana ukehi get key1 || bad "the role read cannot read"
UKEHI_CLIENT_SECURITY_DIR=pki/ops ukehi status || bad "there is no status"
stop 3
UKEHI_MEMBER_ID=3 UKEHI_MEMBERS=$members UKEHI_DATA_DIR=$work/3 UKEHI_SECURITY_DIR=pki/host3 \
    ip netns exec host3 "$tree/ukehi" doctor | grep -E '^(ok|warning) +security: ' | grep -v 'security: off' ||
    bad "doctor says nothing about security"
