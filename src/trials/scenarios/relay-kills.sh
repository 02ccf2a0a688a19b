#!/usr/bin/env bash
# The relay's example in Java counts to 1,000,000 while the leader, the relay and the example are each killed ten times.
# KILLS and COMMANDS change these numbers. With the argument c, the example in C runs under the address sanitizer, and
# AERON_PREFIX names the directory in which Aeron's C library is installed.
. "$(dirname "$0")/../lib/common.bash"
needs curl
example=$tree/src/examples/relay-counter/src/main
kills=${KILLS:-10}
last=${COMMANDS:-1000000}
export UKEHI_MEMBERS=$(members 1 2 3) UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
export UKEHI_ELECTION_TIMEOUT_MIN=400ms UKEHI_ELECTION_TIMEOUT_MAX=800ms

compile CountingMember.java
if [ "${1:-}" = c ]; then
    needs cc
    [ -f "${AERON_PREFIX:-}/include/aeron/aeronc.h" ] || lacks "Aeron's C library, installed in AERON_PREFIX"
    (cd "$tree" && JAVA_HOME=$jdk ./mvnw -B -q -pl codecs exec:java@relay -Dsbe.target.language=C \
        -Dsbe.output.dir="$work") > sbe.log 2>&1 &&
        cc -Wall -Werror -g -fsanitize=address -I "$work" -I "$AERON_PREFIX/include/aeron" "$example/c/counter.c" \
            -L "$AERON_PREFIX/lib" -Wl,-rpath,"$AERON_PREFIX/lib" -laeron -o counter >> sbe.log 2>&1 ||
        { bad "the example does not build: $(tail -n 20 sbe.log)"; exit; }
    program=(./counter)
else
    libraries=$(printf '%s:' "$tree"/engine/target/lib/{aeron-client,aeron-annotations,agrona,ukehi-codecs}-*.jar)
    "$jdk/bin/javac" -J-XX:TieredStopAtLevel=1 -cp "$libraries" -d example "$example"/java/com/example/relay/* ||
        { bad "the example does not compile"; exit; }
    program=("${jvm[@]:0:4}" -cp "${libraries}example" com.example.relay.RelayCounter)
fi

launch()
{
    case $1 in
        relay) UKEHI_JAVA_OPTS=-XX:TieredStopAtLevel=1 "$tree/ukehi" relay --sender counter --aeron-dir driver & ;;
        program) "${program[@]}" driver handled "$2" & ;;
        *) UKEHI_MEMBER_ID=$1 UKEHI_DATA_DIR=$work/$1 "${jvm[@]}" CountingMember & ;;
    esac >> "$1.log" 2>&1
    pids[$1]=$!
}
handled() { echo $(($(od -An -td8 handled 2> /dev/null) + 0)); }
leader() { for id in 1 2 3; do status "$id" | grep -qiE '"role": ?"leader"' && echo "$id" && return; done; }
are_back() { is_back 1 && is_back 2 && is_back 3; }

goes_on()
{
    local mark=$(($(handled) + 5000)) end=$((SECONDS + 60))
    while (($(handled) < mark)); do
        ! has_ended program && ((SECONDS < end)) || { bad "no progress $1: $(tail -n 5 program.log)"; exit; }
        sleep 0.02
    done
}

for name in 1 2 3 relay; do launch "$name"; done
# The program has no end while the kills go on, and each kill comes while replies arrive.
endless=$((1 << 40))
launch program "$endless"
goes_on "at the start"
for ((kill = 1; kill <= kills; kill++)); do
    # At the highest rate, a small machine leaves the last victim no CPU time to catch up.
    kill -STOP "${pids[program]}"
    await 60 are_back && leader=$(leader)
    code=$?
    kill -CONT "${pids[program]}"
    [ "$code" = 0 ] || { bad "the members are not back before kill $kill"; exit; }
    goes_on "after a pause"
    for victim in "$leader" relay program; do
        stop "$victim" -KILL
        launch "$victim" "$endless"
        goes_on "after kill $kill of $victim"
    done
done
stop program -KILL
last=$(($(handled) + 100000 > last ? $(handled) + 100000 : last))
launch program "$last"
if await 120 has_ended program && wait "${pids[program]}" && [ "$(handled)" = "$last" ]; then
    good "$kills kills of the leader, the relay and the program each, and $last replies, each once and in order"
else
    bad "the program has handled $(handled) replies of $last: $(tail -n 20 program.log)"
fi
! grep -m 3 -E 'Sanitizer|comes' program.log || bad "the program has found a fault"
