#!/usr/bin/env bash
# Members with default settings on hosts that are far apart. Needs root, and a C compiler for far-network.c.
#
#   far-apart.sh join [MS...]        commands, reads, and 200 MB to a new member, at these one-way delays. The default
#   far-apart.sh elections SECONDS   six clusters side by side: 20, 50 and 80 ms, without loss and with 1 %
#   far-apart.sh take-over [RUNS]    the site of the voters is killed, and that of the learners takes over
#
# lib/far.bash lists the variables.
. "$(dirname "$0")/../lib/far.bash"

on_answered() { good "$1 ms: $2 requests are answered"; }
on_joined() { good "$1 ms: a new member has 200 MB of $2 and votes, with $(grep -c '^member 4 has' add.log) lines of progress"; }
on_written() { good "$1 ms: a client has written 16 MB"; }

writer() { ip netns exec "$1" "${java_client[@]}" "$2" write "${@:3}" > "$1.written" 2> "$1-client.log" & pids[$1-client]=$!; }
has_written() { [ -e "$1.written" ] && [ "$(wc -l < "$1.written")" -ge "$2" ]; }
# The highest term of the members: term LAN+HOST ENDPOINTS
term() { on "$1" status -e "$2" --output json | grep -o '"term": *[0-9]*' | tr -dc '0-9\n' | sort -n | tail -n 1; }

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
        on "$there" export "run$run/" -e "$(clients "${learners[@]}")" | grep -o "run$run.\?/[0-9]*" | tr -d "\\\\" > kept.txt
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

case ${1:-join} in
    join) requests_and_joins "${@:2}" ;;
    elections) elections "${2:?how many seconds}" ;;
    take-over) take_over "${2:-10}" ;;
    *) echo "join, elections or take-over, not $1" >&2; exit 2 ;;
esac
