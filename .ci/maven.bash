# shellcheck shell=bash
# Runs JUnit tests for a step, and reads their reports.

build() { ./mvnw -B -q -DskipTests package; }

# Applies an action of find to the reports of the last run of Maven: reports ACTION...
reports() { find . -path ./target -prune -o -path '*/surefire-reports/TEST-*.xml' "$@"; }

# Prints each skipped test with its reason: skipped REPORT...
skipped()
{
    awk '
        /<testcase / { split($0, quoted, "\""); test = quoted[4] "." quoted[2]; sub(/[(\[].*/, "", test) }
        /<skipped/ {
            sub(/.*(AbortedException: (Assumption failed: )?|message=")/, ""); sub(/"? *\/?>.*/, "")
            print "    " test ": " $0
        }' "$@" | sort -u
}

# Prints the seconds and the name of each test class, the slowest first: timed REPORT...
timed()
{
    awk '
        /<testsuite / {
            name = $0; sub(/.* name="/, "", name); sub(/".*/, "", name); sub(/^io\.ukehi\./, "", name)
            time = $0; sub(/.* time="/, "", time); sub(/".*/, "", time); gsub(/,/, "", time)
            printf "%6.0f s  %s\n", time, name
        }' "$@" | sort -rn
}

# Runs Maven, and keeps its reports in the step's record. A skipped test makes the step "not run": reported COMMAND...
reported()
{
    local kept=${record:?}/reports code=0 skips
    reports -exec rm {} +
    "$@" || code=$?
    mkdir -p "$kept"
    reports -exec mv {} "$kept" \;
    [ "$code" = 0 ] || return "$code"
    grep -qs '<testcase ' "$kept"/*.xml || { echo "Maven has found no test to run"; return 1; }
    echo "The slowest test classes:"
    timed "$kept"/*.xml | sed -n 1,10p
    skips=$(skipped "$kept"/*.xml)
    [ -z "$skips" ] || not_run "no test has failed, but this machine cannot run these:"$'\n'"$skips"
}

# Compiles and tests: tests MAVEN-ARGUMENT...
tests()
{
    repeat_with ./mvnw -B "$@"
    reported ./mvnw -B "$@"
}

# Tests the classes as the build has compiled and checked them: built_tests MAVEN-ARGUMENT...
built_tests()
{
    repeat_with ./mvnw -B "$@"
    reported ./mvnw -B "$@" -Dmaven.main.skip -Dcheckstyle.skip -Dmaven.compiler.useIncrementalCompilation=false
}

# Runs the tests that -Dtest names in one module and those below it: named_tests MODULE MAVEN-ARGUMENT...
named_tests() { built_tests test -am -Dsurefire.failIfNoSpecifiedTests=false -pl "$@"; }
