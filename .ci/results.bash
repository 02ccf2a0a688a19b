# shellcheck shell=bash
# Runs the steps of steps.bash, and records how each has ended: passed, failed, or not run with a reason.
#
# A record is the directory target/ci/STEP/HASH, where HASH covers the sources that the step uses. So it holds until
# one of them changes. It has the step's log, its test reports, and the file "result". That file is written last, so an
# interrupted step has no result and runs again. A failure stands until somebody asks for a retry, because a second run
# could hide a fault that depends on timing.

readonly FAILED=1 USAGE=2 NOT_RUN=3
records=$PWD/target/ci
# The recorded results that a script accepts in place of a run, as a regular expression.
accepted='passed|failed'
summary=()
passed_count=0 failed_count=0 not_run_count=0
running='' built=''

usage() { echo "$*" >&2; exit "$USAGE"; }

# Ends a step that this machine cannot run: not_run REASON
not_run() { echo "$*" > "$record/reason"; exit 0; }

# Notes the command to print if the step fails: repeat_with COMMAND...
repeat_with()
{
    local word line=''
    for word; do
        [[ $word =~ ^[[:alnum:]_./:=,#@-]+$ ]] || word="'$word'"
        line+=" $word"
    done
    echo "${line# }" > "$record/command"
}

# Lists the files of the checkout, also those that are not committed yet.
all_files()
{
    local file
    if [ -e .git ]; then
        git -c core.quotePath=false ls-files --cached --others --exclude-standard
    else
        find . -name target -prune -o -type f -print | cut -c 3-
    fi | while IFS= read -r file; do [ ! -f "$file" ] || echo "$file"; done
}

# Prints twelve hexadecimal digits for the names and contents of the files that a step uses: hash_of STEP
hash_of()
{
    local files
    files=$(sources_of "$1" | LC_ALL=C sort -u) &&
        { echo "$files"; git hash-object --no-filters --stdin-paths <<< "$files"; } | git hash-object --stdin | cut -c -12
}

interrupt()
{
    # The step may have found a failure already, which its next run must not hide.
    ! grep -qasE '<<< (FAILURE|ERROR)|^BAD' "${record:-$records}/log" || cp "$record/log" "$record/failure-interrupted.log"
    [ -z "$running" ] || { kill -- "-$running"; wait "$running"; } 2> /dev/null
    echo "interrupted" >&2
    exit "$1"
}

# Takes the checkout for this script, and installs the programs that the steps need.
begin()
{
    mkdir -p "$records" || exit "$FAILED"
    exec 9> "$records/lock"
    ! command -v flock > /dev/null || flock -w 15 9 ||
        usage "another script of .ci, or its last step, still runs in this checkout: wait for it, or use a second clone"
    trap 'interrupt 129' HUP
    trap 'interrupt 130' INT
    trap 'interrupt 143' TERM
    # These would make the tests of src/trials run other builds than the recorded one.
    unset CHECKOUT OLD
    . .ci/tools
}

# Runs a command in a process group of its own, so that an interruption can end all of it: logged FILE COMMAND...
logged()
{
    local code=0
    set -m
    # tee outlives the signal, because a scenario may print while it cleans up.
    (trap : TERM; (exec 9>&-; "${@:2}") 2>&1 | (trap '' TERM; exec tee "$1")) < /dev/null &
    running=$!
    set +m
    wait "$running" || code=$?
    running=''
    return "$code"
}

# Runs a step, and sets "result" to the text that describes its end: execute STEP HASH
execute()
{
    local sources began code=0 failures
    sources=$(hash_of build)
    if needs_build "$1" && [ "$built" != "$sources" ]; then
        logged "$records/build.log" build || { echo "failed: the build: see target/ci/build.log"; exit "$FAILED"; }
        built=$sources
    fi
    mkdir -p "$record"
    rm -rf "${record:?}"/{reason,command,reports}
    echo "=== $1"
    began=$SECONDS
    logged "$record/log" "step_${1%%/*}" "${1#*/}" "$2" || code=$?
    [ "$1 $code" != 'quick 0' ] || built=$sources
    failures=$(find "$record" -name 'failure-*.log' | grep -c .)

    result="$1 ($((SECONDS - began)) s)"
    if [ "$code" != 0 ]; then
        cp "$record/log" "$record/failure-$((failures + 1)).log"
        # The simulator names the one seed or planted fault, which is quicker to repeat than the whole step.
        result="failed: $result: see ${record#"$PWD/"}/failure-$((failures + 1)).log, and repeat it with"$'\n'$(
            { grep -a '^replay: ' "$record/log" || cat "$record/command"; } |
                sed 's/^replay: //; s/ ==> .*//; s/^/    /' | sort -u)
    elif [ -s "$record/reason" ]; then
        result="not run: $result: $(cat "$record/reason")"
    elif [ "$failures" != 0 ]; then
        result="passed: $result, but it has failed before on the same sources: see ${record#"$PWD/"}"
    else
        result="passed: $result"
    fi
    if [ "$2" != "$(hash_of "$1")" ]; then
        [ "$code" != 0 ] || result="failed: $1"
        result+=$'\n'"    Its sources have changed while it ran, so run it again."
    elif [[ $result != 'not run'* || $failures = 0 ]]; then
        # A retry that could not run leaves the failure standing.
        echo "$result" > "$record/result.new" && mv "$record/result.new" "$record/result"
    fi
}

# Runs a step unless it has an accepted result, and returns 0, FAILED or NOT_RUN: step STEP
step()
{
    local hash record result
    hash=$(hash_of "$1") || { echo "cannot hash the sources: git must be able to read them" >&2; exit "$FAILED"; }
    record=$records/$1/$hash
    if grep -qsE "^($accepted):" "$record/result"; then
        result=$(sed '1s/ s)/ s, recorded)/' "$record/result")
    else
        execute "$1" "$hash"
        echo "$result"
    fi
    summary+=("$result")
    case $result in
        passed:*) passed_count=$((passed_count + 1)) ;;
        failed:*) failed_count=$((failed_count + 1)); return "$FAILED" ;;
        *) not_run_count=$((not_run_count + 1)); return "$NOT_RUN" ;;
    esac
}

# Runs the steps of a list that the arguments name, or all of them: run_chosen "LIST" [--retry] [STEP or KIND...]
run_chosen()
{
    local all argument matches chosen='' name
    all=$(tr -s ' ' '\n' <<< "$1")
    for argument in "${@:2}"; do
        [ "$argument" != --retry ] || { accepted=passed; continue; }
        matches=$(awk -F / -v wanted="$argument" '$0 == wanted || $1 == wanted' <<< "$all")
        [ -n "$matches" ] || usage "usage: $0 [--retry] [STEP...]"$'\n'"there is no step $argument: choose from" \
            "$(cut -d / -f 1 <<< "$all" | uniq | paste -sd ' ' -)"
        chosen+=" $matches"
    done
    begin
    for name in ${chosen:-$all}; do
        step "$name"
    done
}

# Prints all results and exits: finish CODE-IF-A-STEP-WAS-NOT-RUN
finish()
{
    echo "=== Results after $((SECONDS / 60)) min $((SECONDS % 60)) s"
    printf '%s\n' "${summary[@]}"
    echo "Steps: $passed_count passed, $failed_count failed, $not_run_count not run"
    if [ "$failed_count" != 0 ]; then
        [[ $accepted != *failed ]] || echo "A failed step runs again when its sources change, or with --retry."
        exit "$FAILED"
    fi
    [ "$passed_count" != 0 ] || exit "$NOT_RUN"
    [ "$not_run_count" = 0 ] || exit "$1"
    exit 0
}
