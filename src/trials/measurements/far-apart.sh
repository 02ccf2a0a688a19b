#!/usr/bin/env bash
# Measures commands, reads, and 200 MB to a new member, with hosts that are far apart. lib/far.bash lists the variables.
#   far-apart.sh [MS...]   the one-way delays, by default 20, 50 and 80
. "$(dirname "$0")/../lib/far.bash"

on_answered()
{
    local trips
    # Without ukehi.read.lease a lease read is a linearizable one.
    case $2 in stale) trips=1 ;; follower) trips=3 ;; *) trips=2 ;; esac
    measured "$1 ms, $2: $(($3 / 1000)) ms, of which the network takes $((trips * 2 * $1))"
}
on_joined() { measured "$1 ms, 200 MB of $2 to a new member: $3 ms, $((200000000 / $3)) kB/s"; }
on_written() { measured "$1 ms, 16 MB from a client: $2 ms"; }

for ms; do [[ $ms =~ ^[1-9][0-9]*$ ]] || { echo "usage: far-apart.sh [MS...]" >&2; exit 2; }; done
requests_and_joins "$@"
