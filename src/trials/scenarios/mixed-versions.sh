#!/usr/bin/env bash
# Without security, members and clients of this version and of 0.2.0 work together. The older one stops at a
# client's name, and at the configuration of a cluster whose members have all been upgraded.
. "$(dirname "$0")/../lib/common.bash"
needs curl
earlier_release df1db305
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

# Good if the older version exits with a message on a member's data: stops ID MEMBERS TEXT
stops()
{
    : > "$1.log"
    tree=$old start "$1" "$2"
    if await 15 has_ended "$1" && grep -q "$3" "$1.log"; then
        good "the older version: $(grep -m 1 "$3" "$1.log")"
    else
        bad "the older version does not stop with \"$3\": $(tail -n 3 "$1.log")"
    fi
    stop "$1"
}

# Member 3 stays away, so the configuration keeps a format that the older version reads.
start_secured() { for id in 1 2; do UKEHI_SECURITY_DIR=pki/host start "$id" "$members"; done; }
ukehi certificates pki host:member ops:admin > /dev/null
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2)
start_secured
# The load below writes this key again, which shows that its session is open.
UKEHI_CLIENT_SECURITY_DIR=pki/ops ukehi delete key1 --timeout 20 > /dev/null || bad "the named client cannot write"
for id in 1 2; do stop "$id"; done
stops 2 "$members" 'has type 10'

# Now the start begins at a snapshot that has a name.
start_secured
# A member may wait 10 s for member 3 before it votes, and the load does not wait that long for its session.
UKEHI_CLIENT_SECURITY_DIR=pki/ops await_leader "$UKEHI_CLIENT_ENDPOINTS"
UKEHI_CLIENT_SECURITY_DIR=pki/ops begin_load named 1000
has_writes() { UKEHI_CLIENT_SECURITY_DIR=pki/ops ukehi get key1 > /dev/null 2>&1; }
await 20 has_writes
UKEHI_CLIENT_SECURITY_DIR=pki/ops ukehi snapshot 2
end_load named
for id in 1 2; do stop "$id"; done
stops 2 "$members" 'no table of sessions'

# A member that is alone writes the newest format at once.
start 4 "$(members 4)"
ukehi put key value -e "$(clients 4)" --timeout 20 > /dev/null
stop 4
stops 4 "$(members 4)" 'a configuration can be read'
