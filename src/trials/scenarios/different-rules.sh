#!/usr/bin/env bash
# Three members run three versions of a program, which make different states of the same commands.
. "$(dirname "$0")/../lib/common.bash"
judge 60 "no member answers as if its state were right" DifferentRules.java "$PORT"
