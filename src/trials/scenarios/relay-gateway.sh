#!/usr/bin/env bash
# The gateway example sends 100,000 orders to the order book example through a relay, while the leader, the relay and
# the gateway are each killed five times. The gateway ends with an error unless each fill comes once and in order.
. "$(dirname "$0")/../lib/common.bash"
orders=100000
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3) UKEHI_CLUSTER_ID=$PORT
export UKEHI_ELECTION_TIMEOUT_MIN=400ms UKEHI_ELECTION_TIMEOUT_MAX=800ms

classes=$work/classes
use_engine "$tree"
libraries=$(printf '%s:' "$tree"/engine/target/lib/{aeron-client,aeron-annotations,agrona,ukehi-codecs}-*.jar)
javac() { "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -proc:none "$@" || { bad "an example does not compile"; exit; }; }
javac -cp "${jvm[-1]}" -d "$classes" "$trials"/../examples/order-book/src/main/java/com/example/orderbook/*
javac -cp "$libraries" -d example "$trials"/../examples/relay-gateway/src/main/java/com/example/gateway/*

launch()
{
    case $1 in
        relay) UKEHI_JAVA_OPTS=-XX:TieredStopAtLevel=1 "$tree/ukehi" relay --sender gateway --aeron-dir driver \
            --cluster-id "$UKEHI_CLUSTER_ID" & ;;
        # The rate is low enough for the orders to outlast the kills.
        gateway) "${jvm[@]:0:4}" -cp "${libraries}example" com.example.gateway.OrderGateway driver progress $orders 4 & ;;
        *) "${jvm[@]}" com.example.orderbook.OrderBookNode "$1" "$(members 1 2 3)" & ;;
    esac >> "$1.log" 2>&1
    pids[$1]=$!
}
fills() { echo $(($(od -An -td8 -j8 -N8 progress 2> /dev/null) + 0)); }
# The example has no HTTP endpoint, but prints each change of its role.
find_leader()
{
    leader=
    for id in 1 2 3; do
        case $(sed -n "s/.*process ${pids[$id]}: \([A-Z_]*\)$/\1/p" "$id.log" | tail -n 1) in
            LEADER) leader=$id ;;
            FOLLOWER) ;;
            *) return 1 ;;
        esac
    done
    [ -n "$leader" ]
}

# Waits for more fills than can have been on their way, so that the next kill comes while fills arrive.
goes_on()
{
    local mark=$(($(fills) + 1000)) end=$((SECONDS + 60))
    while (($(fills) < mark)); do
        ! has_ended gateway && ((SECONDS < end)) || { bad "no progress $1: $(tail -n 12 gateway.log)"; exit; }
        sleep 0.02
    done
}

for name in 1 2 3 relay gateway; do launch "$name"; done
goes_on "at the start"
for kill in 1 2 3 4 5; do
    kill -STOP "${pids[gateway]}"
    await 60 find_leader
    code=$?
    kill -CONT "${pids[gateway]}"
    [ "$code" = 0 ] || { bad "the members are not back before kill $kill"; exit; }
    goes_on "after a pause"
    for victim in "$leader" relay gateway; do
        stop "$victim" -KILL
        launch "$victim"
        goes_on "after kill $kill of $victim"
    done
done
if await 120 has_ended gateway && wait "${pids[gateway]}" && [ "$(fills)" = $((orders / 2)) ]; then
    good "5 kills of the leader, the relay and the gateway each: $(tail -n 1 gateway.log), each once and in order"
else
    bad "the gateway has $(fills) fills of $((orders / 2)): $(tail -n 20 gateway.log)"
fi
! grep -m 3 ' comes ' gateway.log || bad "the gateway has found a fault"
