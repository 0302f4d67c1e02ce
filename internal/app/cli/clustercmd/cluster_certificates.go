package clustercmd

import (
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"anabranch.dev/engine/peer"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/lib/authority"
	"anabranch.dev/internal/lib/config"
)

// newClusterCertificates creates certificates in a local directory, through package
// authority. It contacts no node.
func newClusterCertificates() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "certificates CLUSTER NODE[=HOST,...]...",
		Short: "Create certificates for mTLS between nodes",
		Long: `Creates a certificate authority for the cluster (ca.pem, ca.key) and a certificate for
each node (NODE.pem, NODE.key), for peer.tls. If you list the hosts at which clients
reach a node, its certificate also serves for http.tls; clients trust it with
--ca-file ca.pem.

Existing files are reused, never overwritten: to add a node, run it again in the same
directory with only the new name. --renew issues new certificates for the existing
keys. A node needs ca.pem and its own two files; keep ca.key off the nodes.`,
		Example: `  anabranch cluster certificates production n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3
  anabranch cluster certificates production n4=10.0.0.4,node-4.example.org
  anabranch cluster certificates production n1 n2 n3 --renew`,
		Args: cobra.MinimumNArgs(2),
	}
	dir := cmd.Flags().String("dir", ".", "directory for the files")
	days := cmd.Flags().Int("days", 730, "how long the nodes' certificates are valid")
	renew := cmd.Flags().Bool("renew", false, "replace the certificates of the named nodes")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if *days < 1 {
			return ui.Usagef("--days is %d; it must be at least 1", *days)
		}
		nodes, err := parseNodeArgs(args[0], args[1:])
		if err != nil {
			return err
		}
		a, err := authority.Open(*dir, "Anabranch cluster "+args[0])
		if err != nil {
			return err
		}
		out := cmd.OutOrStdout()
		if err := printCertificate(out, authority.Name, "authority of cluster "+args[0], a.Cert, a.Made); err != nil {
			return err
		}
		for _, n := range nodes {
			cert, made, err := a.IssueCertificate(n, time.Duration(*days)*day, *renew)
			if err != nil {
				return err
			}
			if err := printCertificate(out, n.Name, "node "+n.Name, cert, made); err != nil {
				return err
			}
		}
		return nil
	}
	return cmd
}

const day = 24 * time.Hour

// parseNodeArgs reads arguments such as n1=10.0.0.1,shop-1.example.org.
func parseNodeArgs(cluster string, args []string) (nodes []authority.Node, err error) {
	if err := config.CheckName(cluster); err != nil {
		return nil, ui.Usagef("CLUSTER: %w", err)
	}
	for _, arg := range args {
		name, hosts, named := strings.Cut(arg, "=")
		if err := config.CheckName(name); err != nil {
			return nil, ui.Usagef("NODE: %w", err)
		}
		n := authority.Node{Name: name, URI: peer.NodeURI(cluster, name)}
		if named {
			n.Hosts = strings.Split(hosts, ",")
		}
		switch {
		case name == authority.Name:
			return nil, ui.Usagef("a node can't be named %s, because the certificate authority's files use that name", name)
		case slices.ContainsFunc(nodes, func(o authority.Node) bool { return o.Name == name }):
			return nil, ui.Usagef("node %s is named twice", name)
		case slices.ContainsFunc(n.Hosts, isInvalidHost):
			return nil, ui.Usagef("%s: want host names or IP addresses without a port, separated by commas", arg)
		}
		nodes = append(nodes, n)
	}
	return nodes, nil
}

func isInvalidHost(s string) bool {
	return s == "" || strings.ContainsAny(s, " /[]:") && net.ParseIP(s) == nil
}

func printCertificate(w io.Writer, name, whose string, cert *x509.Certificate, made bool) error {
	state := "already exists"
	if made {
		state = "made"
	}
	_, err := fmt.Fprintf(w, "%s.pem, %s.key: %s, %s, valid until %s\n", name, name, whose, state, cert.NotAfter.Format(time.DateOnly))
	return err
}
