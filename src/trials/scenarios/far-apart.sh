#!/usr/bin/env bash
# Members with default settings on hosts that are far apart. Needs root, and a C compiler for far-network.c.
#
#   far-apart.sh speed [MS...]       times of commands and reads, and 200 MB to a new member, at these one-way delays
#   far-apart.sh elections SECONDS   six clusters side by side: 20, 50 and 80 ms, without loss and with 1 %
#   far-apart.sh take-over [RUNS]    the site of the voters is killed, and that of the learners takes over
#
# RATE is what each host can send, in Mbit/s (1000). LOSS is for "speed", in packets of a million (0).

. "$(dirname "$0")/../lib/common.bash"
needs root ip cc
[ -c /dev/net/tun ] || lacks /dev/net/tun
# The hosts end with the trial's own mounts, and nothing else on the machine sees them.
mounts "$0" --net
unset UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY UKEHI_ELECTION_TIMEOUT_MIN UKEHI_ELECTION_TIMEOUT_MAX
RATE=${RATE:-1000}
mkdir -p /run/netns && mount -t tmpfs tmpfs /run/netns && ip link set lo up || exit 2
cc -O2 -o far-network "$trials/lib/far-network.c" || exit 2
declare -A inputs

now_ms() { date +%s%3N; }
# delay NAME MS [LOSS [HOST that sends nothing]]
delay() { echo "$2 ${3:-0} $RATE ${4:-0}" >&"${inputs[$1]}"; }

# Makes the hosts NAME1 and following, at 10.77.0.1 and following: lan NAME HOSTS MS [LOSS]
lan()
{
    local host input
    exec {input}> >(exec ./far-network "far$1" "$2")
    pids[$1]=$! inputs[$1]=$input
    delay "$1" "${@:3}"
    for host in $(seq "$2"); do
        ip netns add "$1$host" && await 5 ip link set "far$1$host" netns "$1$host" name far0 2> /dev/null ||
            { bad "there is no host $1$host"; exit; }
        ip -n "$1$host" address add "10.77.0.$host/24" dev far0
        ip -n "$1$host" link set lo up
        ip -n "$1$host" link set far0 txqueuelen 10000 up
    done
}

# Member N is on host N, unless host_of says otherwise.
host_of() { echo "$1"; }
members() { for id; do echo "$id=10.77.0.$(host_of "$id"):900$id:910$id"; done | paste -sd, -; }
clients() { for id; do echo "$id=10.77.0.$(host_of "$id"):910$id"; done | paste -sd, -; }

# node LAN ID MEMBERS [SETTING=VALUE...]
node()
{
    ip netns exec "$1$(host_of "$2")" env UKEHI_MEMBER_ID="$2" UKEHI_MEMBERS="$3" UKEHI_DATA_DIR="$work/$1$2" \
        UKEHI_HTTP_ENDPOINT=off "${@:4}" "$tree/ukehi" node >> "$work/$1$2.log" 2>&1 &
    pids[$1$2]=$!
}

# Runs the command line or FarClient on a host: on LAN+HOST ARGUMENT...
on() { ip netns exec "$1" timeout -k 5 200 "$tree/ukehi" "${@:2}"; }
java_client=("$jdk/bin/java" --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -XX:TieredStopAtLevel=1 -Xmx128m
    -cp "$work:$jar:$tree/engine/target/lib/*" FarClient)
client() { ip netns exec "$1" timeout -k 5 200 "${java_client[@]}" "${@:2}"; }
writer() { ip netns exec "$1" "${java_client[@]}" "$2" write "${@:3}" > "$1.written" 2> "$1-client.log" & pids[$1-client]=$!; }
"$jdk/bin/javac" -proc:none -d "$work" -cp "$jar:$tree/engine/target/lib/*" "$trials/lib/FarClient.java" || exit 2

leads() { on "$1" status -e "$2" 2> /dev/null | grep -q ' leader '; }
has_written() { [ -e "$1.written" ] && [ "$(wc -l < "$1.written")" -ge "$2" ]; }
# The highest term of the members: term LAN+HOST ENDPOINTS
term() { on "$1" status -e "$2" --output json | grep -o '"term": *[0-9]*' | tr -dc '0-9\n' | sort -n | tail -n 1; }

requests()
{
    local kind us trips count=0
    while read -r kind us; do
        # Without ukehi.read.lease a lease read is a linearizable one.
        case $kind in stale) trips=1 ;; follower) trips=3 ;; *) trips=2 ;; esac
        local text="$1 ms: $kind $((us / 1000)) ms, $((us * 100 / (trips * 2 * $1 * 1000))) % of $trips round trips"
        if [ "$us" -le $((trips * 2 * $1 * 1100)) ]; then good "$text"; else bad "$text"; fi
        count=$((count + 1))
    done < <(client s5 "$(clients 1 2 3)" times)
    [ "$count" = 5 ] || bad "$1 ms: only $count of 5 kinds of requests were answered"
}

# A new member gets 200 MB and becomes a voter: join MS WHAT
join()
{
    local began ms text least=$((RATE * 75 < 10000 ? RATE * 75 : 10000))
    node s 4 "$(members 4)" UKEHI_JOINING=true
    await 20 grep -qs . s4.log
    began=$(now_ms)
    if on s1 members add "$(members 4)" -e "$(clients 1 2 3)" > add.log 2>&1; then
        ms=$(($(now_ms) - began))
        text="$1 ms: a new member has 200 MB of $2 and votes after $ms ms: $((200000000 / ms)) kB/s"
        text+=", with $(grep -c '^member 4 has' add.log) lines of progress"
        if [ $((200000000 / ms)) -ge "$least" ]; then good "$text"; else bad "$text"; fi
    else
        bad "$1 ms, $2: $(tail -n 1 add.log)"
    fi
    on s1 members remove 4 -e "$(clients 1 2 3)" > /dev/null
    stop s4
    rm -rf s4 s4.log
}

speed()
{
    local id ms all; all=$(clients 1 2 3)
    # The store takes half of the direct memory.
    export UKEHI_JAVA_OPTS=-Xmx1g
    lan s 5 0
    for id in 1 2 3; do node s "$id" "$(members 1 2 3)"; done
    await 40 leads s5 "$all" || { bad "there is no leader"; exit; }
    RATE=0 delay s 0
    client s5 "$all" fill 3200 62500 > /dev/null || { bad "the values were not stored"; exit; }
    for ms; do
        delay s "$ms" "${LOSS:-0}"
        # The members believe in a longer round trip after four samples.
        sleep 5
        requests "$ms"
        join "$ms" log
    done
    # The leader removes log that is 10,000 entries before its snapshot.
    RATE=0 delay s 0
    client s5 "$all" fill 15000 8 > /dev/null
    on s5 snapshot 1 2 3 -e "$all" > /dev/null 2> snapshot.log || bad "no snapshot: $(tail -n 1 snapshot.log)"
    for ms; do
        delay s "$ms" "${LOSS:-0}"
        sleep 5
        join "$ms" snapshot
    done
    echo "$ms ms: a client writes 16 MB in $(client s5 "$all" fill 1000 16000) ms"
}

elections()
{
    local name id all names=(); all=$(clients 1 2 3)
    local -A terms counts
    for name in 20-0- 50-0- 80-0- 20-1- 50-1- 80-1-; do
        names+=("$name")
        lan "$name" 4 "${name%%-*}" $((${name:3:1} * 10000))
        for id in 1 2 3; do node "$name" "$id" "$(members 1 2 3)"; done
        await 60 leads "${name}4" "$all" || { bad "$name: there is no leader"; exit; }
        writer "${name}4" "$all" key 100
    done
    for name in "${names[@]}"; do
        await 60 has_written "${name}4" 5 || { bad "$name: the client does not write"; exit; }
    done
    for name in "${names[@]}"; do
        terms[$name]=$(term "${name}4" "$all")
        counts[$name]=$(wc -l < "${name}4.written")
    done
    sleep "$1"
    for name in "${names[@]}"; do
        local after count=$(($(wc -l < "${name}4.written") - counts[$name]))
        after=$(term "${name}4" "$all")
        local text="${name%%-*} ms, ${name:3:1} % loss: term ${terms[$name]}, after $1 s and $count commands term $after"
        if [ -n "$after" ] && [ "$after" = "${terms[$name]}" ] && kill -0 "${pids[${name}4-client]}" && [ "$count" -gt 0 ]
        then good "$text"; else bad "$text"; fi
    done
}

# A new learner acknowledges nothing before it has caught up.
have_learned() { [ "$(on "$1" members -e "$2" | grep -cE ' learner +[1-9]')" = 3 ]; }

# The sites take turns, so each run but the first begins with the way back.
take_over()
{
    host_of() { echo $((($1 + 2) / 3)); }
    local run id voters=(1 2 3) learners=(4 5 6) incarnation=0 here there before
    lan t 2 20
    for id in "${voters[@]}"; do node t "$id" "$(members 1 2 3)"; done
    for run in $(seq "$1"); do
        here=t$(host_of "${voters[0]}") there=t$(host_of "${learners[0]}")
        for id in "${learners[@]}"; do
            rm -rf "t$id"
            node t "$id" "$(members "$id")" UKEHI_JOINING=true UKEHI_CLUSTER_INCARNATION="$incarnation"
        done
        await 40 leads "$here" "$(clients "${voters[@]}")" || { bad "run $run: there is no leader"; exit; }
        for id in "${learners[@]}"; do
            on "$here" members add --learner "$(members "$id")" -e "$(clients "${voters[@]}")" > add.log 2>&1 ||
                { bad "run $run: $(tail -n 1 add.log)"; exit; }
        done
        await 30 have_learned "$here" "$(clients "${voters[@]}")" || { bad "run $run: a learner is behind"; exit; }
        writer "$here" "$(clients "${voters[@]}")" "run$run/" 0
        await 30 has_written "$here" 200 || { bad "run $run: the client does not write"; exit; }
        # The site goes at once, with what it had not sent yet.
        delay t 20 0 "${here#t}"
        sleep 0.2
        for id in "${voters[@]}"; do stop "t$id" -KILL; done
        stop "$here-client" -KILL
        delay t 20

        local began commands=() last; began=$(now_ms)
        for id in "${learners[@]}"; do kill "${pids[t$id]}"; done
        for id in "${learners[@]}"; do
            stop "t$id"
            ukehi recover-quorum --voters "$(IFS=,; echo "${learners[*]}")" --name "run $run" --yes \
                --output json "t$id" > "$id.json" 2> "recover$id.log" &
            commands+=($!)
        done
        for id in "${commands[@]}"; do wait "$id" || { bad "run $run: $(grep -hE '^ukehi|Exception' recover*.log)"; exit; }; done
        for id in "${learners[@]}"; do node t "$id" "$(members "${learners[@]}")"; done
        on "$there" put "first$run" value --timeout 30 -e "$(clients "${learners[@]}")" > put.log 2>&1 ||
            { bad "run $run: $(tail -n 1 put.log)"; exit; }
        local ms=$(($(now_ms) - began))

        incarnation=$(grep -o '"incarnation": *"\?[0-9]*' "${learners[0]}.json" | tr -dc 0-9)
        last=$(for id in "${learners[@]}"; do grep -o '20[0-9-]*T[0-9:.]*Z' "$id.json"; done | date -f - +%s%3N | sort -n | tail -n 1)
        on "$there" export "run$run/" -e "$(clients "${learners[@]}")" | grep -o "run$run.\?/[0-9]*" | tr -d '\\' > kept.txt
        local counts; counts=$(awk -v last="$last" 'NR == FNR { kept[$1]; next }
            !($1 in kept) { if ($2 < last) early++; else late++ } END { print FNR, late + 0, early + 0 }' kept.txt "$here.written")
        local written late early; read -r written late early <<< "$counts"
        local text="run $run: first commit after $ms ms; of $written acknowledged commands $late are missing after the reported time, $early before it"
        if [ "$early" = 0 ] && [ -s kept.txt ] && [ -n "$last" ]; then good "$text"; else bad "$text"; fi

        if [ "$run" = 1 ]; then
            before=$(term "$there" "$(clients "${learners[@]}")")
            for id in "${voters[@]}"; do node t "$id" "$(members "${voters[@]}")"; done
            await 40 leads "$here" "$(clients "${voters[@]}")"
            on "$there" put both value -e "$(clients 1 2 3 4 5 6)" > put.log 2>&1
            if [ "$(term "$there" "$(clients "${learners[@]}")")" = "$before" ] &&
                ! on "$here" get both -e "$(clients "${voters[@]}")" > /dev/null 2>&1
            then good "the old site returns and disturbs nothing. A client of both: $(tail -n 1 put.log | cut -c 1-90)"
            else bad "the old site has deposed the new leader, or has taken a command of a client of both"; fi
            for id in "${voters[@]}"; do stop "t$id" -KILL; done
        fi
        read -r -a commands <<< "${voters[*]}"
        voters=("${learners[@]}") learners=("${commands[@]}")
    done
}

case ${1:-speed} in
    speed) if [ $# -gt 1 ]; then speed "${@:2}"; else speed 20 50 80; fi ;;
    elections) elections "${2:?how many seconds}" ;;
    take-over) take_over "${2:-10}" ;;
    *) echo "speed, elections or take-over, not $1" >&2; failed=2 ;;
esac
