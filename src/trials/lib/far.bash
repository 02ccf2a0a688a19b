# What the scenario and the measurement far-apart share: members with default settings on hosts that are far apart.
#   RATE  what each host can send, in Mbit/s (1000)
#   LOSS  the packets of a million that are lost during requests and joins (0)
. "$(dirname "${BASH_SOURCE[0]}")/common.bash"
needs root ip cc
[ -c /dev/net/tun ] || lacks /dev/net/tun
# The hosts end with the trial's own mounts, and nothing else on the machine sees them.
mounts "$0" --net
unset UKEHI_DRIVER_MODE UKEHI_IDLE_STRATEGY UKEHI_ELECTION_TIMEOUT_MIN UKEHI_ELECTION_TIMEOUT_MAX
RATE=${RATE:-1000}
mkdir -p /run/netns && mount -t tmpfs tmpfs /run/netns && ip link set lo up || lacks "network namespaces"
cc -O2 -o far-network "$trials/lib/far-network.c" || { bad "far-network.c does not compile"; exit; }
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
        UKEHI_HTTP_ENDPOINT=off UKEHI_SECURITY_DIR=off "${@:4}" "$tree/ukehi" node >> "$work/$1$2.log" 2>&1 &
    pids[$1$2]=$!
}

# Runs the command line or FarClient on a host: on LAN+HOST ARGUMENT...
on() { ip netns exec "$1" timeout -k 5 200 "$tree/ukehi" "${@:2}"; }
java_client=("$jdk/bin/java" --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -XX:TieredStopAtLevel=1 -Xmx128m
    -cp "$work:$jar:$tree/engine/target/lib/*" FarClient)
client() { ip netns exec "$1" timeout -k 5 200 "${java_client[@]}" "${@:2}"; }
"$jdk/bin/javac" -proc:none -d "$work" -cp "$jar:$tree/engine/target/lib/*" "$trials/lib/FarClient.java" ||
    { bad "FarClient.java does not compile"; exit; }

leads() { on "$1" status -e "$2" 2> /dev/null | grep -q ' leader '; }

requests()
{
    local kind us count=0
    while read -r kind us; do
        on_answered "$1" "$kind" "$us"
        count=$((count + 1))
    done < <(client s5 "$(clients 1 2 3)" times)
    [ "$count" = 5 ] || bad "$1 ms: only $count of 5 kinds of requests were answered"
}

# A new member gets 200 MB and becomes a voter: join MS WHAT
join()
{
    local began
    node s 4 "$(members 4)" UKEHI_JOINING=true
    await 20 grep -qs . s4.log
    began=$(now_ms)
    if on s1 members add "$(members 4)" -e "$(clients 1 2 3)" > add.log 2>&1; then
        on_joined "$1" "$2" $(($(now_ms) - began))
    else
        bad "$1 ms, $2: $(tail -n 1 add.log)"
    fi
    on s1 members remove 4 -e "$(clients 1 2 3)" > /dev/null
    stop s4
    rm -rf s4 s4.log
}

# Sends each kind of request, and adds a member, at each one-way delay: requests_and_joins [MS...]
# The script defines what it prints: on_answered MS KIND MICROSECONDS, on_joined MS WHAT MILLISECONDS, and
# on_written MS MILLISECONDS.
requests_and_joins()
{
    local id ms took all; all=$(clients 1 2 3)
    [ $# -gt 0 ] || set -- 20 50 80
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
    if took=$(client s5 "$all" fill 1000 16000); then on_written "$ms" "$took"; else bad "$ms ms: 16 MB were not written"; fi
}
