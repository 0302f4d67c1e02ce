package retailcmd

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/engine/node"
	"anabranch.dev/internal/app/cli/runcmd"
	"anabranch.dev/internal/app/cli/sample"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/wait"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
	"anabranch.dev/topology/retail/masterdata"
	"anabranch.dev/topology/retail/ordering"
)

// newSample returns the sample shop with its flags.
func newSample() *runcmd.Sample {
	stores := sample.MinStores
	return &runcmd.Sample{
		Name:    "sample shop",
		NewDemo: func(env runcmd.DemoEnv) (*runcmd.Demo, error) { return newDemo(env, stores) },
		AddFlags: func(dev *cobra.Command) {
			dev.Flags().IntVar(&stores, "stores", stores,
				"number of sample stores; stores already in the data directory are kept")
			dev.PreRunE = func(*cobra.Command, []string) error { return checkStores(dev, stores) }
		},
	}
}

func checkStores(dev *cobra.Command, stores int) error {
	valueOf := func(flag string) string { return dev.Flags().Lookup(flag).Value.String() }
	switch {
	case stores < sample.MinStores || stores > sample.MaxStores:
		return ui.Usagef("--stores %d is not between %d and %d", stores, sample.MinStores, sample.MaxStores)
	case stores > sample.MinStores && (valueOf("no-sample") == "true" || valueOf("clock") == node.ClockReplay):
		return ui.Usagef("--stores is for the sample shop, " +
			"so it cannot be combined with --no-sample or --clock replay, which disable that shop")
	}
	return nil
}

// newDemo connects dev's output records to the screen and, on the wall clock, to the
// sample shop, which reacts to them as a warehouse and its staff would.
func newDemo(env runcmd.DemoEnv, stores int) (demo *runcmd.Demo, err error) {
	demo = &runcmd.Demo{Topics: []string{retail.TopicAllocations, retail.TopicAlerts, retail.TopicCustomers, retail.TopicService, retail.TopicCredits, retail.TopicSegments, retail.TopicDeadLetters}}
	var shop *sample.Shop
	switch {
	case env.NoSample:
		demo.Banner = "  sample   off\n"
		if env.Fresh && env.Clock == node.ClockWall { // a replay and stored data must give what they gave before
			demo.Prepare = func(ctx context.Context) error { return sample.EnableFeatures(ctx, sampleCluster{env}, false) }
		}
	case env.Clock == node.ClockReplay:
		demo.Banner = "  sample   off under the replay clock; use the replay command to send events\n"
		demo.Commands = []string{"replay --help"}
	default:
		demo.Banner = "  sample   on\n"
		if shop, err = sample.New(sampleCluster{env}, env.Dir.SampleFile()); err != nil {
			return nil, err
		}
		shop.SetStores(stores)
		demo.Run = shop.Run
		if env.Fresh {
			demo.Prepare = sampleCluster{env}.publishAllocation
		}
		demo.Commands = []string{"get customer loyalty:" + sample.FirstShopper}
		if env.Fresh || shop.HasBoutique() {
			demo.Commands = append(demo.Commands, "get shelf "+sample.Boutique)
		}
		if env.Fresh || shop.HasSpecials() {
			demo.Banner = fmt.Sprintf("  sample   on; order %s is a pickup, %s has a bundle, and %s gets changed\n", sample.FirstPickup, sample.FirstBundle, sample.FirstChanged)
		}
		if n := shop.CountStores(); n > sample.MinStores {
			demo.Banner += fmt.Sprintf("  stores   %d; the location groups north and south have most of them\n", n)
		}
		if env.Fresh || shop.HasClub() {
			demo.Commands = append(demo.Commands, "get staff "+sample.FirstGuide, "get service", "get campaign "+sample.WelcomeCampaign, "get scores "+sample.CarelessStore,
				"get worklist "+sample.BusyStore)
		}
	}
	screen := newScreen(env.Out, env.Quiet)
	demo.HandleRecord = func(value []byte) error {
		if env.Quiet && !screen.first {
			if shop == nil {
				return runcmd.ErrSeenEnough
			}
			return passToShop(shop, value)
		}
		switch printed, err := screen.printFormatted(value); {
		case err == nil && printed && shop != nil:
			return passGrant(shop, value)
		case err != nil || printed:
			return err
		}
		var r outputRecord
		if err := json.Unmarshal(value, &r); err != nil {
			return err
		}
		screen.printRecord(&r)
		if shop != nil {
			notifyShop(shop, &r)
		}
		return nil
	}
	return demo, nil
}

// Types of the records that the demo handles.
const (
	typeDecided    = "allocation.decided"
	typeFailed     = "allocation.failed"
	typeReleased   = "allocation.released" // takes an allocation back
	typeChanged    = "order.changed"
	typeReserved   = "reservation.decided"
	typeUnreserved = "reservation.released"
	typeOffered    = "action.offered"
	typeGranted    = "coupon.granted"
	typeMerged     = "customer.merged"
	typeValue      = "customer.value"
	typeDeadLetter = "message.dead_lettered"
)

// outputRecord holds the fields that the demo reads, of all those types.
type outputRecord struct {
	Type, ID, Order, Reason string
	Time                    time.Time
	Attempt                 int64
	Lines                   []answer[event.DecidedLine]
	Deliveries              []answer[event.Delivery]

	Reservation, Change, Location, Because, Document string

	Customer, Action, Message string
	To                        event.Addressee
	Causes                    []string

	Loser string
	Link  struct{ Rule string }

	Index                 answer[state.Decimal]
	Tier, Stage, Strategy string

	Failed string // type of a dead letter's message
	Origin origin
	Fields struct{ Field string }
}

func (r *outputRecord) listLines() (lines []event.DecidedLine) {
	for _, l := range r.Lines {
		lines = append(lines, l.value)
	}
	return lines
}

// origin is where a dead letter's event came from.
type origin struct {
	ID, Topic         string
	Partition, Offset int64
}

// sampleCluster implements [sample.Cluster] on dev's first node.
type sampleCluster struct{ runcmd.DemoEnv }

func (c sampleCluster) SendEvent(ctx context.Context, topic, key string, e *operators.Event) error {
	record := connectors.OutRecord{Topic: c.Node.Topics[topic], Key: []byte(key), Value: wire.MarshalEvent(e)}
	return c.Producer.Produce(ctx, record, kafka.AnyPartition)
}

func (c sampleCluster) AwaitStock(ctx context.Context, sku string) error {
	return retryRequest(ctx, func() error {
		_, _, err := c.Node.Ask(ctx, ordering.StageInventory, "stock", sku, &inventory.StockQuestion{}, connectors.Linearizable)
		return err
	})
}

// publishAllocation gives a new cluster's allocation policy a history and a shadow. The version in force chooses as the default does.
func (c sampleCluster) publishAllocation(ctx context.Context) error {
	inForce := *policy.Default(policy.NameAllocation).Allocation
	inForce.OrderTimeout *= 2
	shadow := inForce
	shadow.ShippingPerKM = 0
	for version, p := range []*event.PolicyPublished{
		{Comment: "more time to decide an order", Allocation: &inForce},
		{Comment: "what if the carrier charged a flat rate?", Allocation: &shadow, Shadow: true},
	} {
		p.Name, p.Author = policy.NameAllocation, "sample"
		if _, err := c.replaceVersion(ctx, int64(version), p); err != nil {
			return err
		}
	}
	return nil
}

func (c sampleCluster) ReplaceDefault(ctx context.Context, p *event.PolicyPublished) (bool, error) {
	return c.replaceVersion(ctx, 0, p)
}

// replaceVersion publishes a policy, unless a later version than the given one is in force.
func (c sampleCluster) replaceVersion(ctx context.Context, version int64, p *event.PolicyPublished) (bool, error) {
	var reply connectors.Reply
	err := retryRequest(ctx, func() error {
		answer, _, err := c.Node.Ask(ctx, masterdata.StagePolicy, "policy", p.Name, &policy.Question{}, connectors.Linearizable)
		if err != nil || answer.(*policy.Answer).Current.Version > version {
			return err
		}
		reply, err = c.Node.Submit(ctx, operators.Event{Source: p.Author, ID: rand.Text(), Type: policyType,
			Time: state.TimeOf(time.Now()), Payload: state.Nested{Value: p}}, false)
		return err
	})
	if err == nil && reply.Code != "" && reply.Code != operators.CodeLevelNeeded {
		err = fmt.Errorf("publish policy %s: %s", p.Name, joinNonEmpty(reply.Code, ": ", reply.Detail))
	}
	return reply.Code == "", err
}

func (c sampleCluster) ReadLevel(ctx context.Context) (int, error) {
	var status connectors.Status
	err := retryRequest(ctx, func() (err error) {
		status, err = c.Node.Status(ctx)
		// A new cluster's groups start at the first level, and are then raised to the founding level.
		if err == nil && status.LevelInForce < max(1, node.LevelsOf(c.Node.Node).ReadFounding()) {
			return connectors.ErrUnavailable
		}
		return err
	})
	return status.LevelInForce, err
}

// retryRequest repeats a request while its subject or a leader is missing.
func retryRequest(ctx context.Context, request func() error) error {
	for {
		err := request()
		if !errors.Is(err, connectors.ErrNotFound) && !errors.Is(err, connectors.ErrUnavailable) && !errors.Is(err, connectors.ErrUnknown) {
			return err
		}
		if !wait.Sleep(ctx, 10*time.Millisecond) {
			return ctx.Err()
		}
	}
}

// passToShop handles a record that is not printed. It decodes only the types to which the shop reacts.
func passToShop(shop *sample.Shop, value []byte) error {
	var head struct{ Type string }
	if err := json.Unmarshal(value, &head); err != nil {
		return err
	}
	if head.Type == typeGranted {
		return passGrant(shop, value)
	}
	if shopReactions[head.Type] == nil {
		return nil
	}
	var r outputRecord
	if err := json.Unmarshal(value, &r); err != nil {
		return err
	}
	notifyShop(shop, &r)
	return nil
}

// passGrant gives the shop a coupon's code, if the record is a grant.
func passGrant(shop *sample.Shop, value []byte) error {
	var r struct {
		Type, Code string
		Claim      event.EventRef
	}
	err := json.Unmarshal(value, &r)
	if err == nil && r.Type == typeGranted {
		shop.HandleGrant(r.Claim, r.Code)
	}
	return err
}

// shopReactions has the shop's reaction to each type of [outputRecord].
var shopReactions = map[string]func(*sample.Shop, *outputRecord){
	typeReleased: func(shop *sample.Shop, r *outputRecord) { shop.HandleRelease(r.Order) },
	typeDecided:  passDecision,
	typeFailed:   passDecision,
	typeOffered:  func(shop *sample.Shop, r *outputRecord) { shop.HandleOffer(r.ID, r.To.Staff, r.Causes) },
}

func notifyShop(shop *sample.Shop, r *outputRecord) {
	if react := shopReactions[r.Type]; react != nil {
		react(shop, r)
	}
}

func passDecision(shop *sample.Shop, r *outputRecord) {
	isPickup := func(d answer[event.Delivery]) bool { return d.value.ReadyAt > 0 && !d.value.Backordered }
	if slices.ContainsFunc(r.Deliveries, isPickup) {
		shop.HandlePickup(r.Order, r.Attempt)
	} else {
		shop.HandleDecision(r.Order, r.Attempt, r.listLines())
	}
}
