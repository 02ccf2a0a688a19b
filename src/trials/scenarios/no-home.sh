#!/usr/bin/env bash
# Cron and systemd start a command without HOME, and with a short PATH.
. "$(dirname "$0")/../lib/common.bash"
if env -i PATH=/usr/bin:/bin UKEHI_NO_BUILD=1 "$tree/ukehi" --version > version.txt 2>&1; then
    good "$(head -n 1 version.txt)"
else
    bad "$(head -n 1 version.txt)"
fi
