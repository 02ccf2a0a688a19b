#!/usr/bin/env bash
# The scenario "upgrade" from 0.7.0, whose protocols and data directories have other versions than today's. So the
# refusals are also tried while the last release has the same versions as this one.
. "$(dirname "$0")/../lib/common.bash"
needs curl
use_release 54ed6f29
CHECKOUT=$tree OLD=$old "$script_dir/upgrade.sh"
