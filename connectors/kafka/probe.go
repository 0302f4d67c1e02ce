package kafka

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// A Probe checks which brokers respond to this process. It has its own connections, so that its requests never wait
// behind a fetch or a transaction. It needs no ACL, and is safe for concurrent use.
type Probe struct {
	client         *kgo.Client
	acceptsTopicID atomic.Bool // the last broker that responded takes topic ids in a metadata request
}

// NewProbe prepares a probe. Nothing is dialled before the first call.
func NewProbe(cfg Config) (*Probe, error) {
	if err := cfg.Validate(); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	client, err := cfg.newClient()
	if err != nil {
		return nil, err
	}
	return &Probe{client: client}, nil
}

// ListBrokers returns the ids of the brokers that Kafka considers alive.
func (p *Probe) ListBrokers(ctx context.Context) ([]int32, error) {
	resp, err := newBrokersRequest().RequestWith(ctx, p.client)
	if err != nil {
		return nil, fmt.Errorf("list brokers: %w", err)
	}
	ids := make([]int32, len(resp.Brokers))
	for i, b := range resp.Brokers {
		ids[i] = b.NodeID
	}
	return ids, nil
}

// A ping and its response are larger than an Ethernet packet, so that a link with a wrong MTU in either direction
// counts as broken.
const (
	// The request's padding is a tagged field that the protocol does not define, which brokers ignore.
	paddingTag   = 9999
	paddingBytes = 2000
	// The response has 26 bytes for each unknown topic id in the request. Unlike a name, an unknown id needs no ACL.
	paddingTopics = 80
	// topicIDVersion is the first version of the metadata request that takes topic ids (Kafka 3.1).
	topicIDVersion = 12
)

// PingBroker sends one request to a broker and waits for the response.
func (p *Probe) PingBroker(ctx context.Context, id int32) error {
	request := newBrokersRequest()
	request.UnknownTags.Set(paddingTag, make([]byte, paddingBytes))
	if p.acceptsTopicID.Load() {
		request.Topics = make([]kmsg.MetadataRequestTopic, paddingTopics)
		for i := range request.Topics {
			request.Topics[i].TopicID = [16]byte{0: 1, 15: byte(i)} // Kafka's ids are random, so no topic has these
		}
	}
	response, err := p.client.Broker(int(id)).Request(ctx, request)
	if err != nil {
		return fmt.Errorf("ping broker %d: %w", id, err)
	}
	p.acceptsTopicID.Store(response.GetVersion() >= topicIDVersion)
	return nil
}

// newBrokersRequest asks for the cluster's id and brokers, and for no topic.
func newBrokersRequest() *kmsg.MetadataRequest {
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{} // nil would ask for all topics
	return request
}

// Close ends the connections.
func (p *Probe) Close() { p.client.Close() }
