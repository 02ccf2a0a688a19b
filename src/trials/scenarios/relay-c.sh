#!/usr/bin/env bash
# The trial relay-kills with the example in C. AERON_PREFIX names the directory in which Aeron's C library is installed.
exec "$(dirname "$0")/relay-kills.sh" c
