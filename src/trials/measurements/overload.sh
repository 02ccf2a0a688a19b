#!/usr/bin/env bash
# Clients offer half, once, twice and ten times what three members with the default settings can apply. It fails if
# there is an election, or if a session or a command is lost.
#   COSTS  of a command, in microseconds (100 1000)      LENGTH  of each load, in seconds (60)
. "$(dirname "$0")/../lib/measure.bash"
length=${LENGTH:-60}
for cost in ${COSTS:-100 1000}; do
    java $((4 * length + 400)) Overload.java \
        "$(members 1 2 3)" "$(clients 1 2 3)" "$cost" "$length" 2> "$cost.log" &&
        good "commands of $cost us: no election, and no session or command was lost" ||
        bad "commands of $cost us: $(tail -n 3 "$cost.log")"
done
