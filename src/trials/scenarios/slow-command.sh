#!/usr/bin/env bash
# The state machine of a program takes three seconds for one command, which is longer than an election timeout.
. "$(dirname "$0")/../lib/common.bash"
judge 60 "each member names the command, and the next one is committed" SlowCommand.java "$PORT"
