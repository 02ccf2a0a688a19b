#!/usr/bin/env bash
# Runs the installed Maven if it is new enough. Otherwise downloads one, once, and keeps it in ~/.m2/wrapper.
# MAVEN_DISTRIBUTION_URL sets another source, such as your own mirror. The file must have the same checksum.
set -euo pipefail

version=3.10.3
least=3.10.0
sha512=7d3df2acfb4fd2a6e0e2bd19509e336484cc7c205e6c26bdba4cf5656a6513ee64d97e8de0350eb484b8e905c9b4b0058b9a14086293fed788599b593a3c16ff

is_new_enough()
{
    local found
    found=$("$1" -version 2>/dev/null | sed -n 's/.*Apache Maven \([0-9][0-9.]*\).*/\1/p' | head -n 1)
    [ -n "$found" ] && [ "$(printf '%s\n%s\n' "$least" "$found" | sort -V | head -n 1)" = "$least" ]
}

if [ -z "${JAVA_HOME:-}" ] && ! command -v java > /dev/null; then
    echo "mvnw: there is no java on the path and JAVA_HOME is not set: install a JDK of at least 25" >&2
    exit 1
fi

if command -v mvn > /dev/null && is_new_enough mvn; then
    exec mvn "$@"
fi

home="${HOME:-/tmp}/.m2/wrapper/dists/apache-maven-$version"
if [ ! -x "$home/bin/mvn" ]; then
    layout=2
    name="apache-maven-$version-bin.tar.gz"
    central="https://repo.maven.apache.org/maven$layout/org/apache/maven/apache-maven/$version/$name"
    url="${MAVEN_DISTRIBUTION_URL:-$central}"
    mkdir -p "$(dirname "$home")"
    work=$(mktemp -d "$(dirname "$home")/fetch.XXXXXX")
    trap 'rm -rf "$work"' EXIT
    echo "mvnw: fetching Maven $version" >&2
    if command -v curl > /dev/null; then
        curl -fsSL --retry 3 -o "$work/$name" "$url"
    elif command -v wget > /dev/null; then
        wget -q -O "$work/$name" "$url"
    else
        echo "mvnw: neither mvn, curl nor wget is installed" >&2
        exit 1
    fi
    # macOS has only shasum, or a sha512sum with other options.
    if command -v sha512sum > /dev/null; then
        found=$(sha512sum < "$work/$name")
    elif command -v shasum > /dev/null; then
        found=$(shasum -a 512 < "$work/$name")
    else
        echo "mvnw: neither sha512sum nor shasum is installed, so Maven cannot be verified: install Maven yourself" >&2
        exit 1
    fi
    if [ "${found%% *}" != "$sha512" ]; then
        echo "mvnw: the file from $url is not Maven $version: its SHA-512 differs" >&2
        exit 1
    fi
    tar -xzf "$work/$name" -C "$work"
    # If another process has installed it meanwhile, that copy is as good.
    mv "$work/apache-maven-$version" "$home" 2> /dev/null || test -x "$home/bin/mvn"
fi
exec "$home/bin/mvn" "$@"
