#!/usr/bin/env bash
# A cluster of the last release is upgraded member by member. Clients of both releases write under old and new
# leaders, nothing is lost, and old and new members pass the same checks.
. "$(dirname "$0")/../lib/common.bash"
earlier_release "$last_release"
new=$tree
members=$(members 1 2 3)
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
# Old and new members compare their snapshots.
export UKEHI_SNAPSHOT_ENTRIES=5 UKEHI_SEGMENT_LENGTH=2m

count=0
write()
{
    before=$(indexes commitIndex | tail -n 1)
    for client in "$old" "$new"; do
        count=$((count + 1))
        tree=$client ukehi put "key$count" value -e "$UKEHI_CLIENT_ENDPOINTS" --timeout 20 > /dev/null ||
            bad "the client of $client cannot write"
    done
}
values() { ukehi status --output json 2> /dev/null | grep -oE "\"$1\": ?\"?[0-9a-f]+"; }
are_equal() { values stateDigest | uniq -c | grep -q '^ *3 '; }
indexes() { values "$1" | tr -dc '0-9\n' | sort -n; }
# Whether the states are equal, and each member has passed a check since the last writes began.
all_checked() { are_equal && [ "$(indexes checkedIndex | head -n 1)" -gt "$before" ]; }
lead() { ukehi transfer "$1" > /dev/null 2>&1; }
restart() { stop "$1"; start "$1" "$members"; }

for id in 1 2 3; do tree=$old start "$id" "$members"; done
await_leader "$UKEHI_CLIENT_ENDPOINTS"
write
for id in 1 2; do
    restart "$id"
    leader=$((id == 1 ? 3 : 1))
    await 30 lead "$leader" || bad "member $leader does not lead"
    write
    if await 20 all_checked; then good "$id of 3 are new, and all have passed a check"; else bad "$(ukehi status)"; fi
done
restart 3
write
if await 20 all_checked; then good "all members have passed a check"; else bad "$(ukehi status)"; fi
restart 2
write
if await 20 all_checked; then good "a replay passes"; else bad "$(ukehi status)"; fi
found=$(ukehi export | grep -c value)
if [ "$found" = "$count" ]; then good "all $count writes are there"; else bad "$found of $count writes are there"; fi
if grep -i differ ./*.log; then bad "a member has reported a difference"; fi
