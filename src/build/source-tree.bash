# shellcheck shell=bash
# What the launcher "ukehi" does only in a source tree. It builds jars that are missing or older than their sources,
# unless UKEHI_NO_BUILD is set. It runs a copy of them in .ukehi, so a build does not disturb a node.
# shellcheck disable=SC2034,SC2154 # The launcher sets here and jdk, and reads main, kind, jar, jars and classes.

sources=("$here/pom.xml" "$here/codecs/pom.xml" "$here/codecs/src" "$here"/engine/{,*/}pom.xml)
for directory in "$here"/engine/{,*/}src/main; do
    [ "$directory" = "$here/engine/simulator/src/main" ] || sources+=("$directory")
done
skip=-Dmaven.test.skip=true
target="$here/engine/target"
copies="$here/.ukehi"

# Sets jar to that of the benchmarks.
use_benchmarks()
{
    jar="$here/benchmarks/target/benchmarks.jar"
    if [ -z "${UKEHI_NO_BUILD:-}" ] && { [ ! -f "$jar" ] || [ -n "$(find "${sources[@]}" \
        "$here/benchmarks/src" "$here/benchmarks/pom.xml" -newer "$jar" -type f -print -quit)" ]; }
    then
        echo "ukehi: building the benchmarks (the first time, what they need is fetched: some minutes)" >&2
        (cd "$here" && JAVA_HOME="$jdk" ./mvnw -q -B -pl benchmarks -am -Dmaven.test.skip=true package) >&2
    fi
}

# The simulator uses fixtures of the tests, and is in the engine's test jar.
choose_simulator()
{
    main=io.ukehi.sim.Simulate
    kind=-tests
    skip=-DskipTests
    sources+=("$here/engine/simulator/src/main" "$here"/engine/{core,transport}/src/test)
}

# Sets jar to the newest jar of the engine, or to nothing, and wanted to the one with the program.
find_jars()
{
    local file
    jar=""
    wanted=""
    for file in "$target"/ukehi-engine-*.jar; do
        case $file in
            *-sources.jar | *-javadoc.jar) ;;
            *-tests.jar) [ "$wanted" -nt "$file" ] || [ -z "$kind" ] || wanted=$file ;;
            *) [ "$jar" -nt "$file" ] || [ ! -e "$file" ] || jar=$file ;;
        esac
    done
    [ -n "$kind" ] || wanted=$jar
}

is_stale()
{
    [ -z "$jar" ] || [ -z "$wanted" ] || [ ! -d "$target/lib" ] ||
        [ -n "$(find "${sources[@]}" -newer "$wanted" -type f -print -quit 2> /dev/null)" ]
}

build()
{
    local log
    echo "ukehi: building (the first time, what it needs is fetched: a minute or two)" >&2
    log=$(mktemp)
    if ! (cd "$here" && JAVA_HOME="$jdk" ./mvnw -q -B -pl engine -am "$skip" package) \
        > "$log" 2>&1
    then
        cat "$log" >&2
        rm -f "$log"
        echo "ukehi: the build failed" >&2
        exit 1
    fi
    find_jars
    # Maven keeps a jar if only the times of the sources changed, as after a checkout. Mark it as new.
    [ -z "$jar" ] || [ -z "$wanted" ] || ! is_stale || touch -r "$log" "$jar" "$wanted"
    rm -f "$log"
}

# Takes a lock for as long as a file stays open. Without flock, as on macOS, there is no lock.
lock()
{
    ! command -v flock > /dev/null || flock "$@"
}

# A running JVM fails at the next class that it loads if its jar was replaced. So the launcher copies each build once,
# and runs the copy. A process locks the copy that it runs from. The launcher removes unlocked copies when it makes a
# new one.
copy_build()
{
    local files=("$jar") id new old
    [ -z "$kind" ] || files+=("$wanted")
    id=$(cat "${files[@]}" <(ls -ln "$target/lib") | cksum)
    copy="$copies/${id%% *}"
    if [ ! -d "$copy" ]; then
        mkdir -p "$copies" 2> /dev/null && new=$(mktemp -d "$copies/new.XXXXXX" 2> /dev/null) || return 1
        if ! { cp -r "${files[@]}" "$target/lib" "$new" && : > "$new/lock" && chmod 755 "$new"; } 2> /dev/null; then
            rm -rf "$new"
            return 1
        fi
        [ -d "$copy" ] || mv "$new" "$copy"
        rm -rf "$new"
        # A process was killed while it copied.
        find "$copies" -maxdepth 1 -name 'new.*' -mmin +60 -exec rm -rf {} + || true
        if command -v flock > /dev/null; then
            for old in "$copies"/[0-9]*/lock; do
                [ "$old" = "$copy/lock" ] || flock -n -x "$old" rm -rf "${old%/lock}" || true
            done
        fi
    fi
    { exec 9< "$copy/lock"; } 2> /dev/null && lock -s 9 && [ -f "$copy/lock" ]
}

# Sets jar, jars and classes to those of a current build.
use_build()
{
    find_jars
    if [ -z "${UKEHI_NO_BUILD:-}" ] && [ -f "$here/pom.xml" ] && is_stale; then
        # If several commands start at the same time, only one builds.
        mkdir -p "$copies"
        exec 8> "$copies/build.lock"
        lock 8
        find_jars
        ! is_stale || build
        exec 8>&-
    fi
    if [ -z "$jar" ] || [ -z "$wanted" ]; then
        echo "ukehi: there is no jar in $target: run ./mvnw -DskipTests install" >&2
        exit 1
    fi
    # A build may just be writing a jar. A complete jar has its directory at the end.
    for _ in {1..50}; do
        ! tail -c 22 "$jar" | grep -qa '^PK' || break
        sleep 0.1
    done
    jars=$target
    if copy_build; then
        jars=$copy
    fi
    jar="$jars/${jar##*/}"
    classes="$jars/${wanted##*/}:$jar:$jars/lib/*"
}
