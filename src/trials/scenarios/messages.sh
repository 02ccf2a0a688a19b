#!/usr/bin/env bash
# What the command line says when something is wrong, and what its exit codes say.
. "$(dirname "$0")/../lib/common.bash"
# So that a leader without a majority still leads while it is asked.
export UKEHI_ELECTION_TIMEOUT_MAX=20s
for id in 1 2 3; do start $id "$(members 1 2 3)"; done
export UKEHI_CLIENT_ENDPOINTS=$(clients 1 2 3)
await_leader "$UKEHI_CLIENT_ENDPOINTS"
ukehi get nothing > /dev/null 2>&1
missing=$?
for id in 1 2 3; do if ukehi status | grep -q "^ *$id *leader"; then leader=$id; fi; done
for id in 1 2 3; do [ $id = "$leader" ] || stop $id; done
if ukehi put a 1 --timeout 5 > put.txt 2>&1 || grep -q 'answered OK' put.txt || grep -q Exception put.txt; then
    bad "put without a majority: $(tail -n 2 put.txt)"
else
    good "put without a majority: $(head -n 1 put.txt)"
fi
ukehi get nothing --timeout 5 > /dev/null 2>&1
unknown=$?
if [ $missing = $unknown ]; then
    bad "get ends with $missing for a missing value and without a leader"
else
    good "get ends with $missing for a missing value, and with $unknown without a leader"
fi
ukehi help > help.txt 2>&1
if grep -q 'Did you mean' help.txt; then
    bad "ukehi help: $(grep 'Did you mean' help.txt)"
else
    good "ukehi help: $(head -n 1 help.txt)"
fi
