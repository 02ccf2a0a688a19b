#!/usr/bin/env bash
# Without security, members and clients of this version and of an older one work together. The older one stops at a
# client's name. OLD is its built tree.
old=$(cd "${OLD:?names the built tree of a version without security}" && pwd) || exit 2
. "$(dirname "$0")/common.bash"
new=$tree
members=$(members 1 2 3)
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)

are_equal() { ukehi status --output json | grep -oE '"stateDigest": ?"[^"]+' | uniq -c | grep -q '^ *3 '; }

# A member that was away gets a snapshot.
export UKEHI_SNAPSHOT_ENTRIES=20 UKEHI_SNAPSHOT_TAIL_ENTRIES=0 UKEHI_SNAPSHOT_LAG_ENTRIES=0
export UKEHI_SNAPSHOT_LOG_PERCENT=0 UKEHI_SEGMENT_LENGTH=2m
tree=$old start 1 "$members"
start 2 "$members"
tree=$old start 3 "$members"
await_leader "$UKEHI_CLIENT_ENDPOINTS"
for leader in 1 2; do
    ukehi transfer "$leader" || bad "member $leader does not lead"
    for writer in "$old" "$new"; do
        tree=$writer ukehi put "$leader$writer" value > /dev/null || bad "the client of $writer cannot write"
        for reader in "$old" "$new"; do
            [ "$(tree=$reader ukehi get "$leader$writer")" = value ] || bad "the client of $reader cannot read"
        done
    done
    away=$((leader + 1))
    stop "$away"
    judge 30 "writes without member $away" Writes.java "$UKEHI_CLIENT_ENDPOINTS" 200 $((40000 + leader))
    tree=$([ "$away" = 2 ] && echo "$new" || echo "$old") start "$away" "$members"
    if await 20 are_equal; then good "all are equal under member $leader"; else bad "$(ukehi status)"; fi
    curl --noproxy '*' -fs "http://localhost:$((PORT + 100 + leader))/metrics" |
        grep -E '^ukehi_snapshot_sent_bytes.* [1-9][^ ]*$' || bad "member $leader has sent no snapshot"
done
for id in 1 2 3; do stop "$id"; done
unset "${!UKEHI_SNAPSHOT@}"

# Good if the older version exits with a message: stops TEXT
stops()
{
    : > 4.log
    tree=$old start 4 "$(members 4)"
    if await 15 grep -q "$1" 4.log && ! tree=$old ukehi get key --timeout 2 > /dev/null 2>&1; then
        good "the older version: $(grep -m 1 "$1" 4.log)"
    else
        bad "the older version goes on: $(tail -n 3 4.log)"
    fi
    stop 4
}
ukehi certificates pki host:member ops:admin > /dev/null
export UKEHI_CLIENT_ENDPOINTS=$(clients 4)
UKEHI_SECURITY_DIR=pki/host start 4 "$(members 4)"
UKEHI_CLIENT_SECURITY_DIR=pki/ops ukehi put key value --timeout 20 > /dev/null
stop 4
stops 'has type 10'

# Now only a snapshot has the name.
UKEHI_SECURITY_DIR=pki/host start 4 "$(members 4)"
UKEHI_CLIENT_SECURITY_DIR=pki/ops begin_load named 1000
has_writes() { UKEHI_CLIENT_SECURITY_DIR=pki/ops ukehi get key1 > /dev/null 2>&1; }
await 20 has_writes
UKEHI_CLIENT_SECURITY_DIR=pki/ops ukehi snapshot 4
end_load named
stop 4
stops 'no table of sessions'
