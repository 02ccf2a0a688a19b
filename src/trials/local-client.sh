#!/usr/bin/env bash
# The manual's client on the machine of a member, beside a member with default settings.
. "$(dirname "$0")/common.bash"
unset UKEHI_DRIVER_MODE
start 1 "$(members 1)"
await_leader "$(clients 1)"
judge 30 "endpoints(\"1=ipc\") finds the member" LocalClient.java
