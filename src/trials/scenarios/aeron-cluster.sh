#!/usr/bin/env bash
# Aeron's own services and clients on Ukehi. AERON_CLASSES is a class path with aeron-samples and aeron-test-support of
# the version that Ukehi uses. The tutorial has the ports 9000 to 9299. Leader changes are hidden, and sessions kept.
#   kills SERVICE...     auction, tracking, checksum or test: the leader is killed KILLS (20) times under load. The default
#   simulate SERVICE...  in SEEDS (20) simulated clusters
#   move                 the tutorial's cluster of three stops, and its state and its running client continue on Ukehi
# shellcheck disable=SC2030,SC2031 # A bidder changes "jvm" only for its own subshell.
. "$(dirname "$0")/../lib/common.bash"
[ -n "${AERON_CLASSES:-}" ] || lacks "a class path with aeron-samples and aeron-test-support in AERON_CLASSES"
[ $# -gt 0 ] || set -- kills auction tracking checksum test
export UKEHI_ELECTION_TIMEOUT_MIN=400ms UKEHI_ELECTION_TIMEOUT_MAX=700ms UKEHI_IDLE_STRATEGY=WAIT
classes="$work:$jar:${jar%.jar}-tests.jar:$tree/engine/target/lib/*:$AERON_CLASSES"
"$jdk/bin/javac" -proc:none -cp "$classes" -d "$work" "$script_dir/AeronServices.java" ||
    { bad "AeronServices.java does not compile"; exit; }
jvm=("$jdk/bin/java" --add-opens=java.base/{jdk.internal.misc,java.util.zip}"=ALL-UNNAMED" -ea
    -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp "$classes")
tutorial=io.aeron.samples.cluster.tutorial
ingress=localhost:9002

has() { grep -q "$1" "$2" 2> /dev/null; }
last() { sed -n "s/^$1 //p" "$2" | tail -n 1; }
member()
{
    : > "$1.log"
    UKEHI_MEMBER_ID=$1 UKEHI_MEMBERS=$(members 1 2 3) UKEHI_DATA_DIR=$work/data/node-$1 \
        "${jvm[@]}" AeronServices member "$2" > "$1.log" 2>> errors.log &
    pids[$1]=$!
}
gateway()
{
    "$tree/ukehi" bridge gateway -e "$(clients 1 2 3)" --ingress "$ingress" --hide-leader-changes > gateway.log 2>&1 &
    pids[gateway]=$!
}
bid()
{
    "${jvm[@]}" "-Daeron.dir=$work/bidder" -Daeron.cluster.tutorial.{customerId=1,"numOfBids=$1",bidIntervalMs=20} \
        "-Daeron.cluster.tutorial.hostnames=$2" $tutorial.BasicAuctionClusterClient
}
find_leader()
{
    for leader in 1 2 3; do
        [ "$(last role "$leader.log")" != leader ] || return 0
    done
    return 1
}
all_have() { for id in 1 2 3; do [[ -n "$1" && "$(last state "$id.log")" = "$1" ]] || return 1; done; }

answers() { sed -n 's/^SessionMessage([0-9]*, \([0-9]*\),.*/\1/p' bids.txt; }
has_answers() { [ "$(answers | wc -l)" -ge "$1" ]; }

# The tutorial's client does not wait for its last answers. So it bids on until those from before the end have come.
bidder()
{
    local sent result=WRONG:
    (jvm=(exec "${jvm[@]}"); bid 1000000 localhost) > bids.txt 2>&1 &
    await 600 test -e enough
    sent=$(grep -c ^Sent bids.txt)
    await 20 has_answers "$sent"
    kill -KILL $!
    ! diff <(seq 0 $((sent - 1))) <(answers | head -n "$sent") > /dev/null || result=sent
    echo "$result $sent, answered $(answers | head -n "$sent" | sort -u | wc -l)"
    sleep 2
    echo "state $(last state 1.log)"
}

kills()
{
    local id kill restored=0
    rm -rf data enough ./*.log
    for id in 1 2 3; do member $id "$1"; done
    gateway
    await 40 has serves gateway.log || { bad "$1: the gateway finds no cluster"; exit; }
    if [ "$1" = auction ]; then bidder 2> /dev/null; else "${jvm[@]}" AeronServices client "$1" "$ingress"; fi > client.log 2>&1 &
    pids[client]=$!
    await 40 has "serves 1" gateway.log && sleep 2
    for ((kill = 0; kill < ${KILLS:-20}; kill++)); do
        await 40 find_leader || { bad "$1: there is no leader"; exit; }
        stop "$leader" -KILL
        member "$leader" "$1"
        await 40 has ^ready "$leader.log" || { bad "$1: member $leader does not come back"; exit; }
        has "snapshot at 0" "$leader.log" || restored=$((restored + 1))
    done
    touch enough
    wait "${pids[client]}"
    unset "pids[client]"
    if has ^sent client.log && ! has WRONG client.log && await 20 all_have "$(last state client.log)"; then
        good "$1: $kill kills, $restored starts with a snapshot; $(grep ^sent client.log); all have $(last state 1.log)"
    else
        bad "$1: $(cat client.log), and the members have: $(for id in 1 2 3; do last state $id.log; done)"
    fi
    ! has "the service\|differ" errors.log || bad "$1: $(grep -m 1 "the service\|differ" errors.log)"
    for id in gateway 1 2 3; do stop $id -KILL; done
}

answered() { [ "$(sed -n "/^$1/,\$p" bids.log | grep -c ^SessionMessage)" -ge "$2" ]; }
tool() { "${jvm[@]}" io.aeron.cluster.ClusterTool "node$1/cluster" "$2"; }
move()
{
    local id begun before after
    for id in 0 1 2; do
        "${jvm[@]}" "-Daeron.dir=$work/old" -Daeron.cluster.tutorial.nodeId=$id \
            $tutorial.BasicAuctionClusteredServiceNode > old$id.log 2>&1 &
        pids[old$id]=$!
    done
    until await 15 answered Sent 100 2> /dev/null; do
        # The client gives up after five seconds without a leader.
        [ "$SECONDS" -lt 90 ] || { bad "Aeron Cluster does not answer"; exit; }
        (jvm=(exec "${jvm[@]}"); bid 100000 localhost,localhost,localhost) > bids.log 2>&1 &
        pids[client]=$!
    done
    for leader in 0 1 2; do ! tool $leader is-leader > /dev/null 2>&1 || break; done
    begun=$(date +%s%3N)
    tool "$leader" shutdown > /dev/null
    for id in 0 1 2; do wait "${pids[old$id]}"; unset "pids[old$id]"; done
    ukehi bridge import "node$leader"/{cluster,archive} --members "$(members 1 2 3)" --directory data || bad "no import"
    for id in 1 2 3; do member $id auction; done
    gateway
    await 60 answered NewLeader 1 || { bad "the client does not continue: $(tail -n 2 bids.log)"; exit; }
    echo "the first answer came $(($(date +%s%3N) - begun)) ms after the stop was asked for"
    await 20 answered NewLeader 100 || bad "the answers have ended"
    before=$(sed -n '/^NewLeader/q;s/^SessionMessage(.*, \([0-9]*\), [a-z]*)/\1/p' bids.log | tail -n 1)
    after=$(sed -n '/^NewLeader/,$s/^SessionMessage(.*, \([0-9]*\), [a-z]*)/\1/p' bids.log | head -n 1)
    stop client -KILL
    sleep 1
    touch enough
    await 10 has ^state 1.log && await 10 all_have "$(last state 1.log)" && [ "$after" -ge "$before" ] &&
        good "the same session continues; the best price was $before, then $after; all have $(last state 1.log)" ||
        bad "the best price was $before, then $after; $(grep ^state ./?.log)"
}

case $1 in
    kills) for service in "${@:2}"; do kills "$service"; done ;;
    simulate)
        for service in "${@:2}"; do
            "${jvm[@]}" AeronServices simulate "$service" "${SEEDS:-20}" && good "$service breaks no rule" ||
                bad "$service breaks a rule"
        done ;;
    move) move ;;
    *) bad "there is no mode $1" ;;
esac
