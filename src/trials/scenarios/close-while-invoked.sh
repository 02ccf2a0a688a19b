#!/usr/bin/env bash
# A program runs a member on a thread of its own and closes it from another one, with commands in flight.
. "$(dirname "$0")/../lib/common.bash"
judge 60 "closed ten times by another thread" CloseWhileInvoked.java "$PORT"
