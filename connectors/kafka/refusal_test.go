package kafka

import (
	"errors"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka/embedded"
)

func TestRefusalNamesTopicAndRemedy(t *testing.T) {
	for _, delivery := range []Delivery{ExactlyOnce, AtLeastOnce} {
		for _, c := range []struct {
			reply         *kerr.Error
			cause, remedy string
			tooLarge      bool
		}{
			{kerr.MessageTooLarge, "rejects a record of 18 bytes", "raise max.message.bytes", true},
			{kerr.RecordListTooLarge, "rejects a record of 18 bytes", "raise segment.bytes", true},
			{kerr.TopicAuthorizationFailed, "no right to Write", "grant the ACL", false},
			{kerr.InvalidRecord, "INVALID_RECORD", "change the Kafka setting", false},
			{kerr.InvalidTimestamp, "INVALID_TIMESTAMP", "change the Kafka setting", false},
			{kerr.PolicyViolation, "POLICY_VIOLATION", "change the Kafka setting", false},
		} {
			b := newEmbedded(t, embedded.Config{})
			good, bad := b.topic("good", 1)[0], b.topic("bad", 1)[0]
			cfg := b.config()
			cfg.Delivery = delivery
			s := b.sink(cfg)
			b.open(s, 0)
			b.broker.Cluster().Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: bad.Topic, Err: c.reply})
			_, err := s.Send(b.ctx, 0, []connectors.OutRecord{record(good, "a"), record(bad, "12345")}, map[uint16]uint64{7: 2})
			r, ok := errors.AsType[*connectors.RefusedError](err)
			if !ok {
				t.Fatalf("%s, %s: Send = %v; want a refusal", delivery, c.reply.Message, err)
			}
			if !strings.Contains(r.Error(), "topic "+bad.Topic) || strings.Contains(r.Error(), good.Topic) ||
				!strings.Contains(r.Error(), c.cause) || !strings.HasPrefix(r.Remedy, c.remedy) || r.TooLarge != c.tooLarge {
				t.Errorf("%s, %s: refusal = %+v; want the topic and %+v", delivery, c.reply.Message, *r, c)
			}
		}
	}
}
