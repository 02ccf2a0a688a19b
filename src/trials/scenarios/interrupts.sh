#!/usr/bin/env bash
# A program interrupts the threads that its member runs on, as a pool does that is shut down.
. "$(dirname "$0")/../lib/common.bash"
judge 60 "the member goes on when the pool that runs it is shut down" Interrupts.java pool "$PORT"
judge 60 "the member goes on when the state machine leaves an interrupt" Interrupts.java callback "$PORT"
