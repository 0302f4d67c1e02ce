#!/usr/bin/env bash
# record.sh VERSION COMMIT records the logs of a release's own stories and simulated shops, with the
# digests that the release makes of them, into testdata/VERSION. Run once per release, as that
# release has it: it names packages and tests.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
version=${1:?usage: record.sh VERSION COMMIT} commit=${2:?usage: record.sh VERSION COMMIT}
out=$here/testdata/$version
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git -C "$here/../../.." archive "$commit" | tar -x -C "$work"
cd "$work"
mkdir -p "$out" internal/testing/releaselog/testdata
cp "$here"/{record,replay,texts_test}.go internal/testing/releaselog
touch internal/testing/releaselog/testdata/empty

hook() { # file, line, what goes before it
  sed -i -e '/^import (/a "anabranch.dev/internal/testing/releaselog"' -e "/$2/i $3" "$1"
}
hook operators/operatortest/rig.go 'out := g.core.Apply(' \
  'for n := range r.groups { if r.groups[n] == g { releaselog.Record(g, core.Config{Plan: r.plan, Shards: shards, Reserved: r.sharding.Reserved, Group: n, Groups: len(r.groups), Clock: core.ClockWall, Lateness: lateness, GroupOf: func(s state.Shard) int { return r.dealShard(s, len(r.groups)) }}, g.index, b) } }'
hook internal/testing/sim/check.go 'if !w.cfg.SkipReapplying' \
  'for i, rec := range g.log { if rec.bytes != nil { releaselog.Record(g, w.coreConfig(g.id, 1, 0), uint64(i+1), rec.bytes) } }'

# The recordings of one name are replayed on one plan, whichever release made them. So stories that
# run on some features are recorded on the whole plan, and those of orders with stock proposals muted.
sed -i -e '/^import (/a "anabranch.dev/topology/retail"' -e 's/outline.BuildPart(features...)/retail.Plan()/' \
  -e '/retail\/outline"/d' internal/testing/storytest/storytest.go
sed -i 's/return \(storytest.BuildPlan(.*\)/plan := \1; storytest.MuteStage(plan, "proposal"); return plan/' operators/order/allocation_test.go

export ANABRANCH_RECORDING=$work/recording
keep() { gzip -9n <recording >"$out/$1.gz" && rm recording; }
record() { # name, package, tests, flags of the tests…
  go test -vet=off -count=1 -parallel=1 "./$2" -run "$3" "${@:4}"
  keep "$1"
}
simulate() { # name, flags…
  GOMAXPROCS=1 go run ./cmd/anabranch sim --without upgrades,recoveries,regroups,resizes "${@:2}" >/dev/null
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
record orders operators/order '^Test(Stories|Supply(Goes|Crosses|Waits).*|WaitEnds|.*ManyPlaces|PlaceIs.*)$'
record customer operators/customer '^Test(Stories|RefusalHasRoom|ManyRefusalsHold|.*DescribedAlike|CrowdedBlock|ErasedWithAllHeHas)$/^[^24]'
record policy operators/policy '^Test(Versions|Shadows)'
record numbers operators/order '^TestRepeatedNumbers$/^1'
record epcis topology/retail '^TestEPCISInAnyOrder$'
record gate operators/gate '^Test(Deliveries|TransferIs.*|Incidents|Sales|Returns|BacklogWaits.*|EPCISMovements)$'
record shelf operators/shelf '^TestStories$/^1'
record proposal operators/proposal '^TestStories$/^[^#]*$'
record retail topology/retail '^TestStories$/^1'
record imports topology/retail '^Test(Imported.*|.*ForImport.*|HistoryFeedsForecast|LaterImportIsNoActivity|PastDocumentsAreChecked)$'
record receipts operators/order '^TestReceiptStories$'
record coupon operators/coupon '^TestStories$/^[^#]*$'
record credit operators/credit '^TestStories$/^[^#]*$'
record scores operators/rates '^TestScoreStories$/^1'
record segments operators/customer '^TestSegmentRecordsFollowProfiles$/^small_homes_[01]$'
record worklist operators/worklist '^TestStories$/^(answers|budget|charged_once|currencies|days)$'
record worklist-shop operators/worklist '^TestStories$/^(assortment|shortage)$'
export ANABRANCH_TIER=full # which has these tests; the flag -seed keeps them short
record shop-coupons internal/testing/simload '^TestCoupons$' -seed 4
record shop-credit internal/testing/simload '^TestCredit$' -seed 4
record shop-segments internal/testing/simload '^TestSegments$' -seed 4
record shop-service internal/testing/simload '^TestService$' -seed 4
record shop-orders internal/testing/simload '^TestTenThousandOrdersWithFailovers$' -seed 6
simulate shop --first 4 --seeds 6 --groups 1,2 # seed 3 also runs the shop with shelves, which has a plan of its own
simulate shop-replay --seeds 1 --groups 1 --clock replay
ANABRANCH_RECORDING=$out/texts.txt go test -vet=off -count=1 ./internal/testing/releaselog -run TestReleasedTexts
