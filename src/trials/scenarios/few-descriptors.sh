#!/usr/bin/env bash
# A member may have 200 files open, and 100 clients come. Its log needs new files all the while.
. "$(dirname "$0")/../lib/common.bash"
export UKEHI_SEGMENT_LENGTH=4m
start 1 "$(members 1)" sh -c 'ulimit -n 200 && exec "$@"' sh
await_leader "$(clients 1)"
java 120 ManyClients.java "$(clients 1)" 100 > clients.txt 2>&1 || bad "the clients have failed: $(head -n 3 clients.txt)"
if grep -q '^100 of 100 clients' clients.txt; then bad "the member has refused no client"; fi
if kill -0 "${pids[1]}" 2> /dev/null; then
    good "the member lives; $(tail -n 1 clients.txt)"
else
    bad "the member has ended: $(grep -m 1 -i 'too many' 1.log | cut -c 1-200)"
fi
