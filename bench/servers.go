package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"text/template"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/connectors/wire"
)

// servers is a cluster of child processes, controlled and inspected through their HTTP APIs.
type servers struct {
	binary, dir string
	all         []*server
}

// serverConfig is a node's configuration file. A group has at most three replicas.
var serverConfig = template.Must(template.New("anabranch.yaml").Parse(`node: {id: {{.ID}}, data: {{.Data}}, peer: "{{.Peer}}", http: "{{.HTTP}}"}
cluster: {name: {{.Cluster}}, durability: {{.Durability}}, groups: {{.Groups}}, {{if gt (len .Join) 3}}replication_factor: 3, {{end}}join: [{{range $i, $j := .Join}}{{if $i}}, {{end}}"{{$j}}"{{end}}]}
kafka: {brokers: ["{{.Broker}}"], delivery: {{.Delivery}}, group: {{.Cluster}}}
topics: { {{- range $alias, $name := .Topics}}{{$alias}}: {{$name}}, {{end -}} }
privacy: {pseudonym_key_file: {{.Key}}}
limits: {hot_memory: {{.HotMemory}}B}
log: {level: warn, format: text}
`))

// newServers writes the nodes' configuration files, with free ports. The topics must exist.
func newServers(cfg *KafkaConfig, groups int, binary, dir string, t *topics) (*servers, error) {
	s := &servers{binary: binary, dir: dir}
	key := filepath.Join(dir, keyFile)
	if _, err := wire.CreateKey(key); err != nil {
		return nil, err
	}
	ports, err := freePorts(2 * cfg.Nodes)
	if err != nil {
		return nil, err
	}
	for i := range cfg.Nodes {
		n := &server{id: fmt.Sprintf("n%d", i+1), http: ports[cfg.Nodes+i]}
		n.config = filepath.Join(dir, n.id+".yaml")
		file, err := os.Create(n.config)
		if err != nil {
			return nil, err
		}
		err = serverConfig.Execute(file, map[string]any{"ID": n.id, "Data": filepath.Join(dir, n.id), "Peer": ports[i], "HTTP": n.http,
			"Cluster": t.run, "HotMemory": cfg.HotMemory, "Durability": cfg.Durability, "Groups": groups, "Join": ports[:cfg.Nodes], "Broker": t.broker, "Delivery": cfg.Delivery,
			"Topics": t.names, "Key": key})
		if err := errors.Join(err, file.Close()); err != nil {
			return nil, err
		}
		s.all = append(s.all, n)
	}
	return s, nil
}

func (s *servers) startNode(n *server) (err error) {
	n.child, err = startChild(s.binary, s.dir, n.id, "serve", "--config", n.config)
	return err
}

// formCluster starts all nodes and waits until they are ready.
func (s *servers) formCluster(ctx context.Context) error {
	for _, n := range s.all {
		if err := s.startNode(n); err != nil {
			return err
		}
	}
	for _, n := range s.all {
		if err := n.awaitGet(ctx, "healthz", nil); err != nil {
			return err
		}
	}
	if len(s.all) > 1 { // retry: the nodes may not have found each other yet
		if err := s.all[0].retryUntilOK(ctx, "form cluster", func() error {
			return s.all[0].sendRequest(ctx, apiClient, http.MethodPost, "v1/cluster/init", http.NoBody, nil)
		}); err != nil {
			return err
		}
	}
	for _, n := range s.all {
		if err := n.awaitReady(ctx); err != nil {
			return err
		}
	}
	return nil
}

// close shuts all nodes down cleanly.
func (s *servers) close() (err error) {
	for _, n := range s.all {
		if n.child != nil {
			err = errors.Join(err, n.stop())
		}
	}
	return err
}

// findLeader waits until a node leads group 0.
func (s *servers) findLeader(ctx context.Context) (leader *server, err error) {
	err = s.all[0].retryUntilOK(ctx, "find leader", func() error {
		for _, n := range s.all {
			if r, err := n.replicaStatus(ctx); err == nil && r.Role == "leader" {
				leader = n
				return nil
			}
		}
		return errors.New("no leader")
	})
	return leader, err
}

// awaitCaughtUp waits until a node is ready and has applied what the leader had committed by then.
func (s *servers) awaitCaughtUp(ctx context.Context, n *server) error {
	if err := n.awaitReady(ctx); err != nil {
		return err
	}
	leader, err := s.findLeader(ctx)
	if err != nil {
		return err
	}
	goal, err := leader.replicaStatus(ctx)
	if err != nil {
		return err
	}
	return n.retryUntilOK(ctx, "catch up", func() error {
		r, err := n.replicaStatus(ctx)
		if err == nil && r.Applied < goal.Commit {
			return fmt.Errorf("applied %d of %d entries", r.Applied, goal.Commit)
		}
		return err
	})
}

func (s *servers) leaderTerm(ctx context.Context) (uint64, error) {
	n, err := s.findLeader(ctx)
	if err != nil {
		return 0, err
	}
	r, err := n.replicaStatus(ctx)
	return r.Term, err
}

// sumTerms adds up the terms of all groups. Every election raises the sum.
func (s *servers) sumTerms(ctx context.Context, groups int) (sum uint64, err error) {
	for g := range groups {
		var highest uint64
		for _, n := range s.all {
			var r clusterapi.GroupBody
			if err := n.get(ctx, fmt.Sprint("v1/groups/", g), &r); err != nil {
				return 0, err
			}
			highest = max(highest, r.Term)
		}
		sum += highest
	}
	return sum, nil
}

// readInputs returns the input positions from all nodes, since each group's leader reads
// its own partitions.
func (s *servers) readInputs(ctx context.Context) (list []inputPosition, err error) {
	for _, n := range s.all {
		var status struct {
			Inputs []inputPosition `json:"inputs"`
		}
		if err := n.get(ctx, "v1/cluster", &status); err != nil {
			return nil, err
		}
		list = append(list, status.Inputs...)
	}
	return list, nil
}

// totalRSS is the resident memory of all nodes in MiB.
func (s *servers) totalRSS() (sum float64) {
	for _, n := range s.all {
		sum += rssMiB(n.Cmd.Process.Pid)
	}
	return sum
}

// countOversold sums the units reserved above on hand, over all SKUs.
func (s *servers) countOversold(ctx context.Context, skus int) (int64, error) {
	n, err := s.findLeader(ctx)
	if err != nil {
		return 0, err
	}
	var sum int64
	for i := range skus {
		var stock struct {
			Places []struct {
				OnHand   int64 `json:"on_hand"`
				Reserved int64 `json:"reserved"`
			} `json:"places"`
		}
		if err := n.get(ctx, "v1/stock/"+skuName(i), &stock); err != nil {
			return 0, err
		}
		if len(stock.Places) == 0 {
			return 0, fmt.Errorf("stock of %s: no places in the answer", skuName(i))
		}
		for _, p := range stock.Places {
			sum += max(0, p.Reserved-p.OnHand)
		}
	}
	return sum, nil
}
