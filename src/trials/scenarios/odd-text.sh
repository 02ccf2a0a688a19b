#!/usr/bin/env bash
# Keys, values and settings with tabs, line breaks and backslashes in them, and with nothing in them.
. "$(dirname "$0")/../lib/common.bash"
cat > windows.properties <<END
ukehi.member.id=1
ukehi.members=$(members 1)
ukehi.data.dir=$work/C:\new\table
END
"$tree/ukehi" node --config windows.properties > 1.log 2>&1 &
pids[1]=$!
await_leader "$(clients 1)"
export UKEHI_CLIENT_ENDPOINTS=$(clients 1)
if [ -d 'C:\new\table' ]; then
    good "the data is in C:\\new\\table"
else
    bad "the data is in $(printf %q C:*)"
fi

ukehi put "" v > put.txt 2>&1
if grep -q '^[[:space:]]*at ' put.txt; then
    bad "an empty key: a stack trace of $(wc -l < put.txt) lines"
else
    good "an empty key: $(tail -n 1 put.txt)"
fi

ukehi put "$(printf 'a\tb')" "$(printf 'c\nd\te')" > /dev/null
ukehi put f g > /dev/null
ukehi scan --format escaped > scan.txt 2>&1
if [ "$(wc -l < scan.txt)" = 2 ] && ! grep -qv "^[^$(printf '\t')]*$(printf '\t')[^$(printf '\t')]*$" scan.txt; then
    good "each line of a scan is a key, a tab and a value"
else
    bad "two keys cannot be told apart: $(head -n 3 scan.txt | tr '\n\t' '|>')"
fi
