# What .ci/quick, .ci/check, .ci/run and .ci/full have in common: Go's settings, the steps that they share, and
# the summary. They source this file, call step for each step, and end with summarise.
# shellcheck shell=bash
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# Vet is a step of its own. Many packages wait for others more than they work: three at a time keep two
# processors busy. No debugger runs here, and stack traces need no DWARF. With its profile, the program would
# have all its packages compiled once more. Without paths in them, packages that have not changed
# come from the build cache, whichever folder the clone is in.
export GOFLAGS="${GOFLAGS:-} -vet=off -pgo=off -p=3 -trimpath -gcflags=all=-dwarf=false" GOTOOLCHAIN=local
# Garbage is collected as rarely as nodes do it: here too, processors are scarcer than memory.
export GOGC=${GOGC:-400}

began=$SECONDS
notes=$(mktemp -d) # of all steps: times, failed; of the one under way: output
trap 'kill %% 2>/dev/null || true; rm -rf "$notes"' EXIT
output=$notes/output
touch "$notes/times" "$notes/failed"

# be_strict is for runs whose verdict counts. Missing tools and data sets then fail a test, and
# no result is reused: a cached one knows nothing of the program that a test has built and started.
be_strict() {
  export CI=true GOFLAGS="$GOFLAGS -count=1 -timeout=90m"
  export ANABRANCH_DATA=${ANABRANCH_DATA:-$PWD/../shared/data}
  # Each commit tries seeds of its own, and the same commit the same.
  export ANABRANCH_TEST_SEED=${ANABRANCH_TEST_SEED:-$((16#$(git rev-parse HEAD | cut -c1-12)))}
}

# step NAME COMMAND… runs a command, and notes its times and what failed. A failure ends nothing.
# It has a shell of its own, so that the processor time is its alone.
step() (
  name=$1 at=$SECONDS verdict=
  shift
  printf '\n=== %s\n' "$name"
  if ! "$@" 2>&1 | tee "$output"; then
    verdict=' FAILED'
    printf '%s:\n%s\n' "$name" "$(describe_failure)" >>"$notes/failed"
  fi
  print_times "$name" $((SECONDS - at)) "$verdict" >>"$notes/times"
)

# print_times NAME SECONDS VERDICT adds the processor time of all commands that this shell has seen end.
# Beside the seconds on the clock, it says whether the machine had other work.
print_times() {
  times >"$output"
  awk -F'[ms ]+' -v name="$1" -v seconds="$2" -v verdict="$3" \
    'NR == 2 { printf "%-30s %4d s, processor %4d s%s\n", name, seconds, $1 * 60 + $2 + $3 * 60 + $4, verdict }' "$output"
}

# describe_failure names what has failed in a step's output, and the commands that repeat it.
describe_failure() {
  awk -f .ci/failures.awk "$output" | grep . || tail -n 5 "$output"
}

# print_command VARIABLES WORD… shows a command with those of the variables that are set. describe_failure quotes it.
print_command() {
  local name settings=
  for name in $1; do
    [ -z "${!name:-}" ] || settings+="$name=${!name} "
  done
  echo ">>> $settings${*:2}"
}

# announce COMMAND… shows a command and runs it.
announce() {
  print_command ANABRANCH_TIER "$@"
  "$@"
}

# go_test FLAGS ARGUMENT… is go test. A repeat of a failed test needs FLAGS, which may be empty, but no ARGUMENT.
go_test() {
  local flags
  read -ra flags <<<"$1"
  shift
  print_go_test "${flags[@]}"
  go test "${flags[@]}" "$@"
}

# print_go_test FLAG… shows how the tests that follow are repeated, once their package is added.
print_go_test() {
  print_command 'ANABRANCH_TIER ANABRANCH_TEST_SEED ANABRANCH_SOAK' go test -count=1 -timeout=90m "$@"
}

# summarise prints the times and failures of all steps, and fails if one has.
summarise() {
  printf '\n=== times\n'
  cat "$notes/times"
  print_times all $((SECONDS - began)) ''
  if [ -s "$notes/failed" ]; then
    printf '\n=== failed\n'
    cat "$notes/failed"
    exit 1
  fi
}

# install_tools gets what the tiers ci and full need besides Go. The console and the packages install their own.
install_tools() {
  step "modules" announce go mod download
  if [ -s "$notes/failed" ]; then # nothing can be built
    summarise
  fi
  step "Apache Kafka" install_kafka
  step "Kafka clients" announce .ci/clients
  step "valgrind, PostgreSQL" install_valgrind_and_postgres
  step "network tools" install_network_tools
}

install_kafka() {
  if ! command -v java >/dev/null || ! command -v mvn >/dev/null; then
    apt-get update -q && apt-get install -y -q openjdk-17-jre-headless maven || return
  fi
  announce go run ./bench/kafkabroker --fetch
}

# The tests start their own server of PostgreSQL, and fetch Debezium through Maven.
install_valgrind_and_postgres() {
  local missing=()
  command -v valgrind >/dev/null || missing+=(valgrind)
  compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || missing+=(postgresql)
  [ ${#missing[@]} -eq 0 ] || { apt-get update -q && apt-get install -y -q --no-install-recommends "${missing[@]}"; }
}

# The test hosts are network namespaces, which ip, unshare and nsenter set up.
install_network_tools() {
  { command -v ip && command -v nsenter; } >/dev/null ||
    { apt-get update -q && apt-get install -y -q --no-install-recommends iproute2 util-linux; }
}

# Debian has only MariaDB, so MySQL comes from conda-forge, into the folder where the tests look first.
install_mysql() {
  local dir=${XDG_CACHE_HOME:-$HOME/.cache}/anabranch/mysql
  [ -x "$dir/bin/mysqld" ] || announce micromamba create -q -y -p "$dir" -c conda-forge mysql-server=8.4 mysql-client=8.4
}

# MinIO is the real S3 server of the archive's tests.
install_minio() {
  local dir=${XDG_CACHE_HOME:-$HOME/.cache}/anabranch/minio
  [ -x "$dir/bin/minio" ] || announce micromamba create -q -y -p "$dir" -c conda-forge minio-server=2025.01.20
}

# otel-tui is the real OTLP receiver of the tracing test.
install_otel_tui() {
  local dir=${XDG_CACHE_HOME:-$HOME/.cache}/anabranch/otel-tui
  [ -x "$dir/bin/otel-tui" ] || announce micromamba create -q -y -p "$dir" -c conda-forge otel-tui=0.7.1
}

# list_files PATTERN… lists the files that git tracks or would add.
list_files() {
  git ls-files --cached --others --exclude-standard -- "$@" | sort -u | grep -vxFf <(git ls-files --deleted)
}

check_format() {
  local unformatted
  unformatted=$(list_files '*.go' | xargs gofmt -l) || return
  [ -z "$unformatted" ] || { printf 'run gofmt -w on\n%s\n' "$unformatted"; return 1; }
}

check_generated() {
  list_files '*visit_gen.go' ':!*/testdata/*' | xargs -n1 dirname | xargs go run ./internal/visitgen -check
}

# check_python checks the script that runs Vowpal Wabbit, and the guides' consumers: their format, lints, types and tests.
check_python() (
  venv=${XDG_CACHE_HOME:-$HOME/.cache}/anabranch/quality
  # Vowpal Wabbit has no build for a later Python.
  "python$(<.python-version)" -m venv "$venv" &&
    "$venv/bin/pip" install -q --disable-pip-version-check -r bench/quality/requirements.txt &&
    announce "$venv/bin/ruff" format --no-cache --diff bench/quality docs/consumers &&
    announce "$venv/bin/ruff" check --no-cache bench/quality docs/consumers &&
    announce "$venv/bin/mypy" --cache-dir "$venv/mypy" --config-file bench/quality/pyproject.toml bench/quality &&
    announce "$venv/bin/mypy" --cache-dir "$venv/mypy" --config-file docs/consumers/pyproject.toml docs/consumers &&
    announce "$venv/bin/python" -B -m unittest discover -s bench/quality -p '*_test.py'
)

# actionlint also checks the workflows' shell commands if shellcheck is installed, as it is on GitHub's runners.
check_workflows() { announce go tool -modfile=.ci/actionlint/go.mod actionlint; }

# These build tags add tests, and faults for them. One build has both, since a bug that is not planted does nothing.
fault_tags=-tags=faults,plantedbugs
list_tagged_files() { git grep --untracked -lE '^//go:build.*(faults|plantedbugs)' -- "$1"; }
list_tagged_packages() { list_tagged_files "$1" | xargs -n1 dirname | sort -u | sed 's#^#./#'; }

vet_all() {
  announce go vet ./... && announce go vet "$fault_tags" $(list_tagged_packages '*.go') && announce go vet -tags=packages ./cmd/anabranch/packaging
}

# test_tagged [PREFIX [PACKAGES]] runs the tests of the files with those tags, or those whose names begin so, but not
# in the packages that match PACKAGES. The other tests of their packages run without the tags.
test_tagged() {
  local packages tests
  mapfile -t packages < <(list_tagged_packages '*_test.go' | grep -vE "${2:-^$}")
  tests=$(list_tagged_files '*_test.go' | xargs sed -nE 's/^func ((Test|Fuzz|Example)\w*)\(.*/\1/p' | grep "^${1:-}" | sort -u | paste -sd'|') || return
  go_test "$fault_tags" -run "^($tests)\$" "${packages[@]}"
}

# test_races [TESTS [FLAGS]] runs the race detector, but not on the tests that match TESTS. The flags are go test's.
# What it always leaves out starts no goroutine of its own, or is about what disks do. See also part_races of .ci/full.
test_races() {
  local packages
  mapfile -t packages < <(go list ./engine/{group,index,node/...,peer,raftlog} ./state/pebblestate ./internal/lib/reload ./connectors/... |
    grep -vE '/(connectors/(contract|debezium|epcis|objectstore/.*|wire(/.*)?)|node/internal/(config|datadir|replica|roster))$')
  go_test "-race ${2:-}" -skip "TestCrash|TestFlippedBits|TestDiskErrors|TestTooManyTerms${1:+|$1}" "${packages[@]}"
}
