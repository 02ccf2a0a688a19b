#!/usr/bin/env bash
# A loaded cluster of the last release stops, and this release starts on its directories: once after a clean stop, and
# once after SIGKILL. It has an archive, snapshots, and a follower that lags. After the kill, the operator forgets a
# member and a client, which go on with the last release. Till.java is the state machine, and Rush.java its customer.
. "$(dirname "$0")/../lib/common.bash"
needs curl
use_last_release
compile Till.java Rush.java
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3) UKEHI_HTTP_ENDPOINT=localhost
# The members keep their whole log, so the lagging follower gets the frames that the last release has written.
export UKEHI_SEGMENT_LENGTH=2m UKEHI_SNAPSHOT_ENTRIES=1000 UKEHI_SNAPSHOT_TAIL_ENTRIES=10000000
speaks='speaks version [0-9]+ of the'

give_up() { bad "$round: $*"; exit; }
log_of() { echo "$work/$round-$1$2.log"; }

# Starts members with the engine of a release: run old|new ID...
run()
{
    local id
    if [ "$1" = old ]; then use_engine "$old"; else use_engine "$tree"; fi
    for id in "${@:2}"; do
        UKEHI_MEMBER_ID=$id UKEHI_MEMBERS=$(members 1 2 3) UKEHI_DATA_DIR=$id UKEHI_ARCHIVE_DIR=$PWD/archive \
            "${jvm[@]}" -Dbuild=FIRST Till member > "$(log_of "$1" "$id")" 2>&1 &
        pids[$id]=$!
    done
}
# Ends members at the same time: stop_all -TERM|-KILL ID...
stop_all()
{
    local id
    for id in "${@:2}"; do kill "$1" "${pids[$id]}"; done
    for id in "${@:2}"; do stop "$id" "$1"; done
} 2> /dev/null

figure() { local value=$(status "$1" | field "$2"); echo "${value:-0}"; }
exceeds() { [ "$(figure "$1" "$2")" -gt "$3" ]; }
# Whether members are ready, and have the same digest at the same index, which it sets in "state": agree ID...
agree()
{
    local id
    state=$(for id; do is_back "$id" && sample "$id" || echo "member $id is not ready"; done | sort -u)
    [[ $state =~ ^[0-9]+\ [0-9a-f]+$ ]]
}
await_agreement() { await 60 agree "$@" || give_up "the members $* do not agree: $state"; }

# Leaves the last release under load. Sets "leader", "follower", and "lagging", which is down.
load_last_release()
{
    round=$1
    mkdir "$work/$round" && cd "$work/$round" || exit
    run old 1 2 3
    await_agreement 1 2 3
    "${jvm[@]}" Rush pay > "$work/$round-customer.log" 2>&1 &
    pids[customer]=$!
    for id in 1 2 3; do await 60 exceeds "$id" snapshotIndex 999 || give_up "member $id takes no snapshot"; done
    leader=$(figure 1 leaderId) lagging=$((leader % 3 + 1)) follower=$((lagging % 3 + 1))
    stop "$lagging"
    lagging_index=$(figure "$leader" lastIndex)
    for id in "$leader" "$follower"; do
        await 60 exceeds "$id" snapshotIndex $((lagging_index + 1000)) || give_up "member $id takes no later snapshot"
    done
    await 60 exceeds "$leader" archivedIndex 0 || give_up "the last release archives nothing"
}

# Stops the two members that run, while the customer has payments in flight: stop_last_release -TERM|-KILL
stop_last_release()
{
    has_more() { [ "$(wc -l < acknowledged)" -gt "$1" ]; }
    await 30 has_more "$(wc -l < acknowledged)" || give_up "the customer no longer pays"
    stop_all "$1" "$leader" "$follower"
    early=$(wc -l < sent)
}

audit()
{
    use_engine "$tree"
    timeout 120 "${jvm[@]}" Rush audit "$early" > audit.txt 2>&1 || give_up "$(grep -vE '^\s+at ' audit.txt | tail -n 3)"
    good "$round: $(tail -n 1 audit.txt)"
}

check_catching_up()
{
    local id
    for id; do
        curl --noproxy '*' -fs "http://localhost:$((PORT + 100 + id))/metrics" |
            grep -qE '^ukehi_snapshot_sent_bytes_total.* 0(\.0)?$' || give_up "member $id has sent a snapshot"
    done
    exceeds "$lagging" appliedIndex $((lagging_index + 1000)) || give_up "member $lagging still lags"
    good "$round: member $lagging has caught up from the log"
}

# Stops the members. They must have one state, and the archive must lead to it from its first entry.
check_states()
{
    local id index digest last=$(sort -n -k 3 acknowledged | tail -n 1 | cut -d ' ' -f 3)
    for id in 1 2 3; do
        await 60 exceeds "$id" checkedIndex "$last" || give_up "member $id passes no check after entry $last"
    done
    await_agreement 1 2 3
    read -r index digest <<< "$state"
    stop_all -TERM 1 2 3
    ! grep -iE 'differ|diverge' "$work/$round"-{old,new}?.log || give_up "a member has reported a difference"
    good "$round: all members have passed their checks, and have $digest at $index"

    ukehi archive archive > archive.txt 2>&1 && [ "$(grep -c ': sound' archive.txt)" = 1 ] &&
        grep -q 'covers entries 1 to' archive.txt || give_up "the archive is not one whole timeline: $(cat archive.txt)"
    UKEHI_CLASSPATH=$classes UKEHI_JAVA_OPTS=-Dbuild=FIRST ukehi replay archive --machine Till --from 1 --to "$index" \
        --quiet --same-replies > replay.txt 2>&1 && grep -q "entry $index, state digest $digest" replay.txt ||
        give_up "the archive replays to: $(cat replay.txt)"
    good "$round: the archive continues its timeline, and replays to that digest"
}

# Good if a command with a long timeout ends long before that, and names both versions.
check_new_client()
{
    local code=0
    timeout 30 "$tree/ukehi" members --timeout 300 > client.txt 2>&1 || code=$?
    ((code != 0 && code != 124)) && grep -qE "$speaks client protocol, and this client speaks version [0-9]+" client.txt ||
        give_up "a new client ends with $code at the last release: $(cat client.txt)"
    good "$round: a new client fails at once at the last release: $(grep -m 1 -oE "$speaks.*" client.txt)"
}

# The version of member 1's data directory.
directory_version() { od -An -td4 -j32 -N4 1/doubt; }

# Good if the last release goes on with the directories that this one has used. Otherwise this one has written a new
# format, and must raise their version.
check_way_back()
{
    run old 1 2 3
    await_agreement 1 2 3
    tree=$old audit
    stop_all -TERM 1 2 3
    ! grep -iE 'doubt|damaged|differ|diverge' "$work/$round"-old?.log || give_up "the last release misreads a directory"
    good "$round: the last release goes on with the upgraded directories, whose version is the same"
}

# Good if the last release stops at a directory that this one has used, and this one can then go on with it.
# The last release opens the log before it stops, so the trial compares the entries instead of the log's files.
check_refused_way_back()
{
    contents() { ukehi wal dump 1 && cksum 1/snapshot/* 1/hard-state; }
    contents > before.txt || give_up "member 1 has a damaged log"
    run old 1
    await 40 has_ended 1 || give_up "the last release runs on an upgraded directory"
    ! wait "${pids[1]}" || give_up "the last release exits with 0 on an upgraded directory"
    unset "pids[1]"
    contents | diff before.txt - > changes.txt || give_up "the last release has changed: $(head -n 5 changes.txt)"
    run new 1 2 3
    await_agreement 1 2 3
    ! grep -i doubt "$(log_of new 1)" || give_up "member 1 doubts its log after a start of the last release"
    stop_all -TERM 1 2 3
    good "$round: the last release leaves an upgraded directory whole: $(grep -m 1 -E '^(SEVERE|Exc)' "$(log_of old 1)")"
}

# Good if the new members name a sender and both versions: is_named SENDER peer|client
is_named()
{
    local id line="$1 at .* is refused, because it $speaks $2 protocol, and member . speaks version [0-9]+"
    for id in "$follower" "$lagging"; do
        await 60 grep -qE "$line" "$(log_of new "$id")" || give_up "member $id does not name $1"
    done
    good "$round: $(grep -m 1 -oE "$line" "$(log_of new "$id")")"
}
has_sent_late() { [ "$(wc -l < sent)" -gt "$early" ]; }

load_last_release stopped
check_new_client
stop_last_release -TERM
stop customer
old_version=$(directory_version)
run new 1 2 3
await_agreement 1 2 3
audit
check_catching_up 1 2 3
check_states
if [ "$(directory_version)" = "$old_version" ]; then check_way_back; else check_refused_way_back; fi

load_last_release killed
stop_last_release -KILL
# The forgotten member is the leader, whose supervisor starts it again. It has the longest log.
run old "$leader"
run new "$follower" "$lagging"
await_agreement "$follower" "$lagging"
term=$(figure "$follower" term)
is_named "member $leader" peer
is_named "the client" client
await 60 has_sent_late || give_up "the forgotten client has given up"
audit
check_catching_up "$follower" "$lagging"
! has_ended "$leader" && ! has_ended customer || give_up "the forgotten member or client has ended"
[ "$(figure "$follower" term)" = "$term" ] || give_up "the forgotten member has caused an election"
[ "$(figure "$leader" term)" -lt "$term" ] || give_up "the forgotten member has taken part in term $term"
good "$round: the forgotten member and client have caused no election"
stop customer
stop "$leader"
run new "$leader"
check_states
