#!/usr/bin/env bash
# Runs the campaign with consecutive seeds, odd ones with three members and even ones with five: seeds.sh FIRST COUNT
# It takes the variables of run.sh apart from SEED, MEMBERS and OUT, and exits with 1 if a seed was bad.
. "$(dirname "$0")/../lib/common.bash"
[[ $# = 2 && "$1 $2" =~ ^[1-9][0-9]*\ [1-9][0-9]*$ ]] || { echo "usage: seeds.sh FIRST COUNT" >&2; exit 2; }
trap 'exit 130' INT

run() { SEED=$seed MEMBERS=$size OUT='' CHECKOUT=$tree setpriv --pdeathsig TERM "$trials/campaign/run.sh"; }

needs setpriv
results=()
for ((seed = $1; seed < $1 + $2; seed++)); do
    size=$((seed % 2 ? 3 : 5))
    run
    code=$?
    # An overloaded run has shown nothing about the time of a recovery, so its seed gets one more.
    if [ "$code" = 3 ]; then
        run
        code=$?
    fi
    case $code in
        0) result=good ;;
        2) exit $((failed ? 1 : 2)) ;;
        3) result='overloaded twice' ;;
        *) result=BAD failed=1 ;;
    esac
    results+=("$result: SEED=$seed MEMBERS=$size")
done
printf '%s\n' "${results[@]}"
[[ $failed = 1 || ${results[*]} != *overloaded* ]] || lacks "a machine that is not overloaded"
