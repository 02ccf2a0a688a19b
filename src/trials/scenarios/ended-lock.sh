#!/usr/bin/env bash
# "ukehi lock" is ended by a signal while its command runs. The next holder must be alone.
. "$(dirname "$0")/../lib/common.bash"
start 1 "$(members 1)"
await_leader "$(clients 1)"
for signal in TERM KILL; do
    "$tree/ukehi" lock nightly --lease 3 -e "$(clients 1)" -- \
        sh -c 'echo $$ > pid; while :; do date +%s%N >> '$signal'; sleep 0.1; done' > /dev/null 2>&1 &
    pids[holder]=$!
    await 20 test -s $signal
    stop holder -$signal
    ukehi lock nightly --lease 3 --timeout 30 -e "$(clients 1)" -- \
        sh -c "sleep 0.5; cp $signal $signal.before; sleep 1; cp $signal $signal.after" 2> error.txt
    if ! [ -s $signal.after ]; then
        bad "SIG$signal: nobody gets the lock: $(tail -n 1 error.txt)"
    elif cmp -s $signal.before $signal.after; then
        good "SIG$signal: the command has ended before the next one runs"
    else
        bad "SIG$signal: the command goes on beside that of the next holder"
    fi
    kill "$(cat pid)" 2> /dev/null || true
done
