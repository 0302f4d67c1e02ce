package bench

import (
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/app/assembly"
	"anabranch.dev/operators/inventory"
	"anabranch.dev/topology/retail"
)

// withLocalCluster runs a cluster in this process and calls fn once it is ready. configure
// connects each node to its input and output.
func (c *Config) withLocalCluster(ctx context.Context, dir string, configure func(*assembly.Config), fn func(context.Context, *assembly.Cluster) error) error {
	key, err := wire.CreateKey(filepath.Join(dir, keyFile))
	if err != nil {
		return err
	}
	log := slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelWarn}))
	cluster, err := assembly.OpenCluster(c.Nodes, retail.Plan, func(_ int, cfg *assembly.Config) {
		cfg.Cluster, cfg.Key, cfg.Durability, cfg.HotMemory = "bench", key, c.Durability, c.HotMemory
		cfg.Dir, cfg.Log = filepath.Join(dir, cfg.ID), log.With("node", cfg.ID)
		cfg.Formats = retailwire.Formats()
		cfg.Archive = c.Archive
		configure(cfg)
	})
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan error, 1)
	go func() {
		done <- cluster.Run(ctx)
		cancel() // fn must not wait for a cluster that has stopped
	}()
	if err = cluster.Ready(ctx); err == nil {
		err = fn(ctx, cluster)
	}
	cancel()
	return errors.Join(<-done, err)
}

// keyFile holds the pseudonym key, in the run's directory.
const keyFile = "pseudonym.key"

// leaderOf returns the leader of group 0, or any node if there is none.
func leaderOf(c *assembly.Cluster) *assembly.Node {
	if n := c.Leader(0); n != nil {
		return n
	}
	return c.Nodes[0]
}

// inputPosition is how far an input partition is applied.
type inputPosition struct {
	Name       string `json:"name"`
	Partition  int32  `json:"partition"`
	Next       int64  `json:"next"`
	Applied    int64  `json:"applied"`
	Duplicates int64  `json:"duplicates"`
	Bad        int64  `json:"dead_letters"`
}

// localInputs returns a function that reads the input positions of a cluster in this process.
func localInputs(c *assembly.Cluster) func(ctx context.Context) ([]inputPosition, error) {
	return func(ctx context.Context) ([]inputPosition, error) {
		status, err := leaderOf(c).Status(ctx)
		if err != nil {
			return nil, err
		}
		list := make([]inputPosition, len(status.Inputs))
		for i, in := range status.Inputs {
			list[i] = inputPosition{Name: in.Name, Partition: in.Partition, Next: in.Next, Applied: in.Applied, Duplicates: in.Duplicates, Bad: in.Bad}
		}
		return list, nil
	}
}

// sumMetric sums a metric over all nodes and labels.
func sumMetric(c *assembly.Cluster, name string) (sum float64) {
	for _, n := range c.Nodes {
		v, _ := n.Metrics.SumMetric(name)
		sum += v
	}
	return sum
}

func countElections(c *assembly.Cluster) int64 {
	return int64(sumMetric(c, "anabranch_group_elections_total"))
}

// countOversold sums the units reserved above on hand, over all SKUs.
func countOversold(ctx context.Context, c connectors.Cluster, skus int) (int64, error) {
	var sum int64
	for i := range skus {
		a, _, err := c.Ask(ctx, "inventory", "stock", skuName(i), &inventory.StockQuestion{}, connectors.Linearizable)
		if err != nil {
			return 0, err
		}
		for _, p := range a.(*inventory.StockAnswer).Places {
			sum += max(0, p.Reserved-p.OnHand)
		}
	}
	return sum, nil
}
