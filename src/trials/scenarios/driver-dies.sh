#!/usr/bin/env bash
# An application shares the media driver of a member on its machine, and has no error handler. The member is killed.
. "$(dirname "$0")/../lib/common.bash"
export UKEHI_AERON_DIR=$work/driver
start 1 "$(members 1)"
await_leader "$(clients 1)"
JAVA_FLAGS=-Daeron.driver.timeout=2000 java 60 DriverDies.java "$UKEHI_AERON_DIR" > application.txt 2>&1 &
pids[application]=$!
await 20 grep -q connected application.txt
stop 1 -KILL
sleep 8
start 1 "$(members 1)"
wait "${pids[application]}"
code=$?
if [ $code = 0 ]; then
    good "$(tail -n 1 application.txt)"
else
    bad "the application has ended with $code: $(grep -m 1 'Exception: [A-Z]' application.txt)"
fi
