#!/usr/bin/env bash
# record.sh COMMIT records the logs of a release's own stories and simulated shop, with the
# digests that the release makes of them, into testdata/COMMIT. Run once per release, as that
# release has it: it names packages and tests.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
out=$here/testdata/$1
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$here/../../.." archive "$1" | tar -x -C "$work"
cd "$work"
mkdir -p "$out" internal/testing/releaselog/testdata
cp "$here"/{record,replay,texts_test}.go internal/testing/releaselog
touch internal/testing/releaselog/testdata/empty

hook() { # file, line, what goes before it
  sed -i -e '/^import (/a "anabranch.dev/internal/testing/releaselog"' -e "/$2/i $3" "$1"
}
hook operators/operatortest/rig.go 'out := g.core.Apply(' \
  'for n := range r.groups { if r.groups[n] == g { releaselog.Record(g, core.Config{Plan: r.plan, Shards: shards, Group: n, Groups: len(r.groups), Clock: core.ClockWall, Lateness: lateness, GroupOf: func(s state.Shard) int { return int(s) % len(r.groups) }}, g.index, b) } }'
hook internal/testing/sim/check.go 'w.checkModels(g, rows)' \
  'for i, rec := range g.log { if rec.bytes != nil { releaselog.Record(g, w.coreConfig(g.id, 1, 0), uint64(i+1), rec.bytes) } }'

export ANABRANCH_RECORDING=$work/recording
keep() { gzip -9n <recording >"$out/$1.gz" && rm recording; }
record() { # name, package, tests
  go test -vet=off -count=1 -parallel=1 "./$2" -run "$3"
  keep "$1"
}
simulate() { # name, flags…
  GOMAXPROCS=1 go run ./cmd/anabranch sim --without upgrades,recoveries "${@:2}" >/dev/null
  keep "$1"
}
# One group is enough where the subject is an operator: what passes between groups is in the shop.
record capacity operators/hold '^TestStories$'
record inventory operators/inventory '^TestStories$'
record sales operators/order '^TestSaleStories$'
record reference operators/reference '^TestStories$'
record action operators/action '^TestStories$/^[^24]'
record presence operators/rfid '^TestStories$/^[^24]'
record visit operators/activity '^TestStories$/^[^24]'
record action-persons operators/action '^TestStoriesOfPersons$/^[^24]'
record orders operators/order '^Test(Stories|Supply(Goes|Crosses|Waits).*|WaitEnds|RulesThat.*|RuleCosts.*|.*ManyPlaces|PlaceIs.*)$'
record customer operators/customer '^Test(Stories|RefusalHasRoom|ManyRefusalsHold|.*DescribedAlike|CrowdedBlock|ErasedWithAllHeHas)$/^[^24]'
record policy operators/policy '^Test(Versions|Shadows)'
record numbers operators/order '^TestRepeatedNumbers$/^1'
record epcis topology/retail '^TestEPCISInAnyOrder$'
record gate operators/gate '^Test(Deliveries|TransferIs.*|Incidents|Sales|Returns|BacklogWaits.*|EPCISMovements)$'
record shelf operators/shelf '^TestStories$/^1'
record proposal operators/proposal '^TestStories$/^[^#]*$'
record retail topology/retail '^TestStories$/^1'
simulate shop --seeds 6 --groups 1,2
simulate shop-replay --seeds 1 --groups 1 --clock replay
ANABRANCH_RECORDING=$out/texts.txt go test -vet=off -count=1 ./internal/testing/releaselog -run TestReleasedTexts
