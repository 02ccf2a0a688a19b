#!/usr/bin/env bash
# Runs each trial that this machine can run, one after the other, or only the named ones. It prints one line for each,
# keeps their output in target/trials, and exits with 1 if one was bad.
set -u
cd "$(dirname "$0")/scenarios" || exit 2
logs=../../../target/trials
mkdir -p "$logs"
[ $# -gt 0 ] || set -- *.sh
trap 'exit 130' INT
failed=0
for name; do
    name=${name%.sh}
    # The second one is a tool that runs another command.
    [[ $name != all && $name != long-turns ]] || continue
    [ -x "$name.sh" ] || { echo "there is no trial $name: README.md lists them" >&2; exit 2; }
    began=$SECONDS
    "./$name.sh" > "$logs/$name.txt" 2>&1 < /dev/null
    code=$?
    first=$(head -n 1 "$logs/$name.txt")
    case "$code $first" in
        '0 '*) echo "good: $name ($((SECONDS - began)) s)" ;;
        '2 this trial needs '*) echo "not run: $name: $first" ;;
        *) echo "BAD: $name: see target/trials/$name.txt"; failed=1 ;;
    esac
done
exit "$failed"
