package peer

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/url"
	"strings"
)

// NodeURI returns the URI that identifies a node in its certificate. Both sides of a TLS
// connection check it in place of a host name.
func NodeURI(cluster, node string) *url.URL {
	return &url.URL{Scheme: scheme, Host: cluster, Path: "/" + node}
}

// scheme of the URI by which a certificate names its node.
const scheme = "anabranch"

// nodeOfCert is the node of a cluster that a certificate names.
func nodeOfCert(cert *x509.Certificate, cluster string) (string, error) {
	found := ""
	for _, u := range cert.URIs {
		if u.Scheme != scheme {
			continue
		}
		if found != "" {
			return "", fmt.Errorf("certificate identifies more than one node: %s and %s", found, u)
		}
		found = u.String()
	}
	if found == "" {
		return "", fmt.Errorf("certificate does not identify a node: it needs a URI of the form %s://CLUSTER/NODE", scheme)
	}
	// Compare as text, so that user info, queries and escapes can't disguise another name.
	node, ok := strings.CutPrefix(found, scheme+"://"+cluster+"/")
	if !ok || node == "" {
		return "", fmt.Errorf("certificate belongs to %s, not to a node of cluster %s", found, cluster)
	}
	return node, nil
}

// certIdentity is the node that a client certificate names, or why it names none.
type certIdentity struct {
	node string
	err  error
}

// secureAccepted performs the server's TLS handshake, if the port has TLS. A validly signed
// certificate that names no node of this cluster is not an error yet: it is refused with a
// reason after the header.
func (p *Port) secureAccepted(raw net.Conn) (net.Conn, certIdentity, error) {
	if p.tls == nil {
		return raw, certIdentity{}, nil
	}
	c := tls.Server(raw, p.tls.currentCredentials().server)
	err := c.HandshakeContext(p.ctx)
	if wrong, ok := errors.AsType[tls.RecordHeaderError](err); ok && wrong.Conn != nil {
		return raw, certIdentity{}, newRefusal(ReasonTLS, "this port requires TLS")
	}
	if err != nil {
		return c, certIdentity{}, classifyTLSError(err)
	}
	node, err := nodeOfCert(c.ConnectionState().PeerCertificates[0], p.opts.Cluster)
	if err != nil {
		err = newRefusal(ReasonCertificate, "%v", err)
	}
	return c, certIdentity{node, err}, nil
}

// classifyTLSError turns a failed TLS handshake into a refusal, unless it was merely cut short.
func classifyTLSError(err error) error {
	network, ok := errors.AsType[net.Error](err)
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || ok && network.Timeout() {
		return err
	}
	return newRefusal(ReasonTLS, "%v", err)
}

// secureDialed performs the client's TLS handshake, if the port has TLS.
func (p *Port) secureDialed(ctx context.Context, raw net.Conn, node string) (net.Conn, error) {
	if p.tls == nil {
		return raw, nil
	}
	creds := p.tls.currentCredentials()
	conf := creds.client.Clone()
	conf.VerifyConnection = func(s tls.ConnectionState) error { return creds.verifyServer(s, p.opts.Cluster, node) }
	c := tls.Client(raw, conf)
	err := c.HandshakeContext(ctx)
	if _, ok := errors.AsType[tls.RecordHeaderError](err); ok {
		return c, fmt.Errorf("the peer does not use TLS: %w", err)
	}
	return c, err
}

// verifyServer checks that the server is the expected node. It replaces the check of a host name.
func (creds *credentials) verifyServer(s tls.ConnectionState, cluster, node string) error {
	if err := creds.verifyChain(s.PeerCertificates, x509.ExtKeyUsageServerAuth); err != nil {
		return err
	}
	got, err := nodeOfCert(s.PeerCertificates[0], cluster)
	if err != nil {
		return err
	}
	if node != "" && got != node {
		return fmt.Errorf("certificate belongs to node %s, not %s", got, node)
	}
	return nil
}
