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
cp "$here"/{record,replay,texts_test,explanations_test}.go internal/testing/releaselog
[ -d internal/lib ] || sed -i 's#internal/lib/#internal/#' internal/testing/releaselog/*.go # up to 0.4.0
touch internal/testing/releaselog/testdata/empty

hook() { # file, line, what goes before it
  sed -i -e '/^import (/a "anabranch.dev/internal/testing/releaselog"' -e "/$2/i $3" "$1"
}
hook operators/operatortest/rig.go 'out := g.core.Apply(' \
  'for n := range r.groups { if r.groups[n] == g { releaselog.Record(g, core.Config{Plan: r.plan, Shards: shards, Reserved: r.sharding.Reserved, Group: n, Groups: len(r.groups), Clock: core.ClockWall, Lateness: lateness, GroupOf: func(s state.Shard) int { return r.dealShard(s, len(r.groups)) }}, g.index, b) } }'
hook internal/testing/sim/check.go 'if !w.cfg.SkipReapplying' \
  'for i, rec := range g.log { if rec.bytes != nil { releaselog.Record(g, w.coreConfig(g.id, 1, 0), uint64(i+1), rec.bytes) } }'

# These tests need a file inside their package, and run on a cut that is the same without the next edit.
go test -vet=off -c -o bin/customer.test ./operators/customer

# The recordings of one name are replayed on one plan, whichever release made them. So stories that
# run on some features are recorded on the whole plan, and those of orders with stock proposals muted.
sed -i -e '/^import (/a "anabranch.dev/topology/retail"' -e 's/outline.BuildPart(features...)/retail.Plan()/' \
  -e '/retail\/outline"/d' internal/testing/storytest/storytest.go
sed -i 's/return \(storytest.BuildPlan(.*\)/plan := \1; storytest.MuteStage(plan, "proposal"); return plan/' operators/order/allocation_test.go
sed -i -e 's/outline.BuildPart(&tables.Feature{})/retail.Plan()/' -e 's#retail/tables"#retail"#' operators/capture/rig_test.go
sed -i -e 's/outline.BuildPart(&ordering.Feature{})/buildPlan(t), error(nil)/' -e '/retail\/outline"/d' \
  -e '/retail\/ordering"/d' operators/order/delayed_test.go
# A random chain's scores come from the test's memory, and so would be missing from its log.
sed -i 's/scores: w.oneIn(3)/& \&\& false/' operators/order/chain_world_test.go
# With a test file inside an operator's package, Go would compile the whole topology once more for that package.
rm operators/{reference/{size,words},action/txn,rfid/page,activity/{detector,facts,signal,zone}}_test.go \
  operators/{policy/{export,expression_steps,screen},proposal/posterior,rates/bestseller_count}_test.go

export ANABRANCH_RECORDING=$work/recording
keep() { gzip -9n <recording >"$out/$1.gz" && rm recording; }
record() { # name, package, tests, flags of the tests…
  local program=$work/bin/${2##*/}.test
  [ -e "$program" ] || go test -vet=off -c -o "$program" "./$2"
  (cd "$2" && "$program" -test.parallel=1 -test.run "$3" "${@:4}")
  keep "$1"
}
simulate() { # name, flags…
  [ -e bin/anabranch ] || go build -o bin/anabranch ./cmd/anabranch
  GOMAXPROCS=1 bin/anabranch sim --without upgrades,recoveries,regroups,resizes "${@:2}" >/dev/null
  keep "$1"
}
# One group is enough where the subject is an operator: what passes between groups is in the shop.
record capacity operators/hold '^TestStories$'
record inventory operators/inventory '^TestStories$'
record sales operators/order '^TestSaleStories$'
record reference operators/reference '^Test(Stories|Naming.*)$'
record action operators/action '^TestStories$/^[^24]'
record presence operators/rfid '^TestStories$/^[^24]'
record visit operators/activity '^TestStories$/^[^24]'
record action-persons operators/action '^TestStoriesOfPersons$/^[^24]'
record orders operators/order '^Test(Stories|Supply(Goes|Crosses|Waits).*|WaitEnds|.*ManyPlaces|PlaceIs.*)$'
record customer operators/customer '^Test(Stories|RefusalHasRoom|ManyRefusalsHold|.*DescribedAlike|CrowdedBlock|ErasedWithAllHeHas)$/^[^24]'
record policy operators/policy '^Test(Versions|Shadows|ExpectedVersion|OnlyTheLastEnded|OnlyNewClusters)'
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
record worklist operators/worklist '^TestStories$/^(answers|budget|charged_once|currencies|days|quantities)$'
record worklist-shop operators/worklist '^TestStories$/^(assortment|shortage)$'

# name_tests PREFIX… prints a pattern for the tests whose names begin so.
name_tests() (IFS='|' && echo "^Test($*)")
record deadlines operators/order '^TestDeadlineStories$'
record backorders operators/order "$(name_tests Backorder FullStoreWakes ShelvesShare SubstituteChanges PickupWaits Delayed)"
record order-changes operators/order "$(name_tests ParkedEvents Reopening VoidFinds VoidWaits Bundle Absurd OrderCannotGrow \
  OldShipExceeds EventsWait NumbersOfEarlier ReceiptOf ReceiptOutlasts LongReceipt ReturnRepeated HandoverOf ManyShortfalls)"
record order-search operators/order "$(name_tests '.*CostDoesNotWrap' RangesOfCosts CutBidPrice SplitsAndFormer UpgradeEnds \
  UnchangedCounts AvailabilityFollows EveryStoreHas)"
record chains operators/order '^TestSearchEqualsBruteForce$/^seed_([02-9])$'
record inventory-steps operators/inventory "$(name_tests BusySKU FullStores LateReport LineThatLost HistorySays LateCount \
  NewestOfPending ImportConflicts LevelsAreNumbered DeficitOf ShelvesChange OldestWatchers StockOfDeleted NewestAreReclaimed)"
record inventory-random operators/inventory "$(name_tests Wishes MovementsExplain CountsAndMovements HostileOrders)" \
  -rapid.seed 1 -rapid.checks 25
record money topology/retail "$(name_tests CreditNote Discount OrdersOwnNumbers Refund ReturnFinds ReturnWith ReturnLeaves ReturnThat)"
record import-marks topology/retail "$(name_tests PastOrder PastParcel OpenUnits EarlyImport ImportIsCompared ImportCalibrates \
  SimilarRows Unnumbered ShipmentWithout CancellationFinds ReleasedMarks BuyersOfTwo ErasureReachesOld)"
record absence topology/retail "$(name_tests ErasedPersonStill ErasedPersonRedeems LaterDeadLetters LargeCustomerKeeps)"
record regulars topology/retail "$(name_tests GuideHears KindsOfInterest RegularKeeps WelcomeFollows EventForAFeature)"
record capture operators/capture . -test.skip "$(name_tests Large Recorded)"
record capture-databases operators/capture '^TestRecordedTablesArriveWhole$/^(postgresql|mysql)$'
record containers operators/trace "$(name_tests CasesOfAPallet LatePacking AbsurdQuantities)"
record gate-steps operators/gate "$(name_tests LateDocument LateSale LongChain LongIncident IncidentGoesOn ReturnLeaves)"
record trend operators/proposal "$(name_tests ForecastFollowsShop RefillHasMargin)"
record trade connectors/report "$(name_tests SalesFollow SalesWith LargeAmounts FailedOrders BackorderIs PromiseAllows Void \
  PickupIs OrderThatIs TradeKeeps)"
record marketing connectors/report "$(name_tests OtherBrandsRefusals CrowdedBrand RefundDoesNot ImportKeeps RevenueFollows \
  EditedOrder SpendIs LiftThrough MergesCount ReviewsOfABrand ServiceCounts ServiceCredits)"
ANABRANCH_TIER=ci record shop-movements internal/testing/simload '^TestMovementsSumToTheShelves$'
GOMAXPROCS=1 ANABRANCH_TIER=ci record bad-day internal/testing/simload/badday '^TestBadDay$' -first 2 -seeds 3

export ANABRANCH_TIER=full # which has these tests; the flag -seed keeps them short
record shop-coupons internal/testing/simload '^TestCoupons$' -seed 4
record shop-credit internal/testing/simload '^TestCredit$' -seed 4
record shop-segments internal/testing/simload '^TestSegments$' -seed 4
record shop-service internal/testing/simload '^TestService$' -seed 4
record shop-orders internal/testing/simload '^TestTenThousandOrdersWithFailovers$' -seed 6
simulate shop --first 4 --seeds 6 --groups 1,2 # seed 3 also runs the shop with shelves, which has a plan of its own
simulate shop-replay --seeds 1 --groups 1 --clock replay
ANABRANCH_RECORDING=$out/texts.txt go test -vet=off -count=1 ./internal/testing/releaselog -run TestReleasedTexts
ANABRANCH_RECORDING=$out/explanations.txt go test -vet=off -count=1 ./internal/testing/releaselog -run TestReleasedExplanations
