#!/usr/bin/env bash
# What scripts do with the store's commands.
. "$(dirname "$0")/../lib/common.bash"
start 1 "$(members 1)"
await_leader "$(clients 1)"
export UKEHI_CLIENT_ENDPOINTS=$(clients 1)

last_index() { ukehi status | awk '$1 == 1 { print $4 }'; }
ukehi put a 1 > /dev/null
before=$(last_index)
ukehi get a > /dev/null
after=$(last_index)
if [ -n "$before" ] && [ "$before" = "$after" ]; then
    good "a get leaves nothing in the log"
else
    bad "a get has put $((after - before)) entries into the log"
fi

java 30 Writes.java "$UKEHI_CLIENT_ENDPOINTS" 150 10 > /dev/null
ukehi scan > scan.txt 2> note.txt
if grep -q more note.txt; then
    good "scan: $(cat note.txt)"
else
    bad "scan prints $(wc -l < scan.txt) of 151 keys, and says nothing of the others"
fi
if ukehi scan > /dev/full 2> /dev/null; then
    bad "scan to a full disk ends with 0"
else
    good "scan to a full disk ends with $?"
fi

# shellcheck disable=SC2016 # The inner shell expands this.
ukehi lock nightly -- sh -c '"$0" put nightly 1 > put.txt 2>&1; echo $? > code.txt' "$tree/ukehi" > /dev/null 2>&1
if [ ! -s code.txt ]; then
    bad "lock has not run its command"
elif [ "$(cat code.txt)" = 0 ]; then
    bad "put destroys a lock that somebody holds"
else
    good "put: $(tail -n 1 put.txt)"
fi
