# shellcheck shell=dash
# programs: tests/kernel/differential/differential
# files: tests/kernel/jobs/differential.sh
# limit: 800
# differential.sh with more generated scripts.
export SEEDS=200 FILE_SEEDS=30
# shellcheck source=/dev/null
. /src/tests/kernel/jobs/differential.sh
