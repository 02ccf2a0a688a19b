#!/usr/bin/env bash
# A program calls System.exit in one of its callbacks, and closes its member in a shutdown hook.
. "$(dirname "$0")/../lib/common.bash"
for place in state-machine listener error-handler; do
    judge 20 "System.exit in the $place ends the process" ExitInCallback.java "$place" "$PORT"
done
